package io.sampo.shard.replication;

import io.sampo.storage.schema.CollectionParams;
import java.time.Duration;

/**
 * How many replicas a read asks beyond those that it needs.
 *
 * @param more asked from the beginning
 * @param hedgeDelay after so long without an answer one more is asked
 */
public record ReadSpread(int more, Duration hedgeDelay) {
  /** A replica that takes longer may be frozen; asking another one costs little. */
  private static final Duration USUAL_HEDGE_DELAY = Duration.ofMillis(100);

  /** More replicas than any shard has; callers add to it, which must not overflow. */
  private static final int MAX_MORE = Short.MAX_VALUE;

  /** Where a collection says nothing. */
  public static final ReadSpread USUAL = new ReadSpread(0, USUAL_HEDGE_DELAY);

  /** As a collection wants it. */
  public static ReadSpread of(CollectionParams params) {
    var more = params.readFanOutFactor();
    var delayMs = params.readFanOutDelayMs();
    return new ReadSpread(
        more == null ? 0 : Math.clamp(more, 0, MAX_MORE),
        delayMs == null || delayMs <= 0
            ? USUAL_HEDGE_DELAY
            : Duration.ofMillis(Math.min(delayMs, Duration.ofHours(1).toMillis())));
  }
}
