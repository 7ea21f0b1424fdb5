package io.sampo.cluster.api.monitoring;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent requests of the whole cluster.
 *
 * @param missingPeers those that did not respond
 * @param samples one per interval, oldest first
 */
public record RequestRates(int intervalSec, List<Long> missingPeers, List<Sample> samples) {

  /** The requests in the interval that starts at {@code time}. */
  public record Sample(Instant time, Rate read, Rate write, Rate other) {}

  /** The requests of one category. The latencies are {@code null} if there were none. */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Rate(
      double perSec, double errorsPerSec, @Nullable Float p50Ms, @Nullable Float p99Ms) {}
}
