package io.sampo.shard.replication;

import io.sampo.storage.schema.CollectionParams;
import java.time.Duration;

/**
 * How many replicas a read queries beyond those that its consistency requires.
 *
 * @param more extra replicas queried from the start
 * @param hedgeDelay time without a response after which one more replica is queried
 */
public record ReadFanOut(int more, Duration hedgeDelay) {
  /** Default wait before a read is also sent to another replica, in case the first is paused. */
  private static final Duration DEFAULT_HEDGE_DELAY = Duration.ofMillis(100);

  /** Cap on extra replicas per read: more than any shard has, yet safe from overflow. */
  private static final int MAX_EXTRA_REPLICAS = Short.MAX_VALUE;

  /** The default for collections without read fan-out settings. */
  public static final ReadFanOut DEFAULT = new ReadFanOut(0, DEFAULT_HEDGE_DELAY);

  /** Returns the fan-out configured in the collection's parameters. */
  public static ReadFanOut of(CollectionParams params) {
    var more = params.readFanOutFactor();
    var delayMs = params.readFanOutDelayMs();
    return new ReadFanOut(
        more == null ? 0 : Math.clamp(more, 0, MAX_EXTRA_REPLICAS),
        delayMs == null || delayMs <= 0
            ? DEFAULT_HEDGE_DELAY
            : Duration.ofMillis(Math.min(delayMs, Duration.ofHours(1).toMillis())));
  }
}
