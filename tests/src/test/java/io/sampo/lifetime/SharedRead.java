package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A costly read that many lives poll. They share its latest result. Thread-safe. */
final class SharedRead {
  private final Duration maxAge;
  private @Nullable JsonNode latest;
  private long readNanos;

  SharedRead(Duration maxAge) {
    this.maxAge = maxAge;
  }

  synchronized JsonNode get(Supplier<JsonNode> read) {
    if (latest == null || System.nanoTime() - readNanos > maxAge.toNanos()) {
      latest = read.get();
      readNanos = System.nanoTime();
    }
    return latest;
  }
}
