package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** A status of a site that all lives poll, and that gives ages in seconds. Thread-safe. */
final class Status {
  private static final double NANOS_PER_SECOND = 1e9;

  /** Covers the rounding of an age, and of the clock from which it is computed. */
  private static final double MARGIN_SECONDS = 0.01;

  private final SharedRead shared = new SharedRead(Duration.ofMillis(250));
  private final Supplier<JsonNode> read;

  /**
   * One response.
   *
   * @param seconds from the start of a wait until it was requested; negative for an earlier one
   */
  record Reading(JsonNode result, double seconds) {
    /** Returns whether an age in the result means a time after the start of the wait. */
    boolean isRecent(JsonNode age) {
      return age.isNumber() && age.asDouble() + MARGIN_SECONDS < seconds;
    }
  }

  Status(Supplier<JsonNode> read) {
    this.read = read;
  }

  /** Returns a response that was requested after this call. */
  Reading next() {
    return await("the status is new", _ -> Optional.empty());
  }

  /** Returns a new response for a wait that started at an earlier {@link System#nanoTime}. */
  Reading nextSince(long nanos) {
    next();
    return readSince(nanos);
  }

  /** Polls until a response that was requested after this call shows no obstacle. */
  Reading await(String what, Function<Reading, Optional<String>> obstacle) {
    long start = System.nanoTime();
    return Waits.until(
        what,
        () -> readSince(start),
        reading -> reading.seconds() > 0 ? obstacle.apply(reading) : Optional.of("it is old"));
  }

  private Reading readSince(long nanos) {
    var latest = shared.get(() -> Json.object("nanos", System.nanoTime(), "result", read.get()));
    return new Reading(
        latest.path("result"), (latest.path("nanos").asLong() - nanos) / NANOS_PER_SECOND);
  }
}
