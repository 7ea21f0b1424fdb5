package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;

/** Finds moments that the archive can restore. */
final class Moments {
  /** Keeps the next write out of a moment's millisecond. */
  static final Duration MARGIN = Duration.ofMillis(5);

  private Moments() {}

  /** Returns a restorable moment at which the collection was as it is now. */
  static Instant mark(Life life) {
    while (true) {
      Waits.pause(MARGIN);
      var earliest = Instant.now();
      // A change of settings counts from when the archiving peer has learned of it.
      awaitRange(life, earliest);
      var moment = Instant.ofEpochMilli(System.currentTimeMillis());
      if (!awaitRange(life, moment).isAfter(moment)) {
        Waits.pause(MARGIN);
        return moment;
      }
    }
  }

  /** Waits for a range that reaches beyond the moment, and returns its start. */
  private static Instant awaitRange(Life life, Instant moment) {
    return Waits.until(
            "the archive has a moment",
            () ->
                ranges(life)
                    .filter(range -> Instant.parse(range.path("to").asText()).isAfter(moment))
                    .map(range -> Instant.parse(range.path("from").asText()))
                    .min(Comparator.naturalOrder()),
            start -> Waits.unless(start.isPresent(), ranges(life).toList() + " lacks " + moment))
        .orElseThrow();
  }

  private static Stream<JsonNode> ranges(Life life) {
    var all = life.servers.archives.get(() -> life.client.read(Route.ARCHIVES.at()).result());
    return Json.where(all, "collection", life.collection)
        .filter(archive -> archive.path("active").asBoolean())
        .flatMap(archive -> archive.path("ranges").valueStream());
  }
}
