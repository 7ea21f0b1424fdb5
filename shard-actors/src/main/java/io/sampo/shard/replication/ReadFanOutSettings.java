package io.sampo.shard.replication;

import io.sampo.storage.schema.CollectionParams;
import java.time.Duration;

/**
 * How many replicas a read queries beyond those that its consistency requires.
 *
 * @param more extra replicas queried from the start
 * @param hedgeDelay time without a response after which one more replica is queried
 */
public record ReadFanOutSettings(int more, Duration hedgeDelay) {
  /**
   * The default time that a read waits for a replica before it also queries another replica (a
   * hedged request).
   */
  private static final Duration DEFAULT_HEDGE_DELAY = Duration.ofMillis(100);

  /**
   * The upper limit on extra replicas per read. It exceeds any real replica count, and only
   * prevents integer overflow.
   */
  private static final int MAX_EXTRA_REPLICAS = Short.MAX_VALUE;

  /** The default for collections without read fan-out settings. */
  public static final ReadFanOutSettings DEFAULT = new ReadFanOutSettings(0, DEFAULT_HEDGE_DELAY);

  public static ReadFanOutSettings of(CollectionParams params) {
    var more = params.readFanOutFactor();
    var delayMs = params.readFanOutDelayMs();
    return new ReadFanOutSettings(
        more == null ? 0 : Math.clamp(more, 0, MAX_EXTRA_REPLICAS),
        delayMs == null || delayMs <= 0
            ? DEFAULT_HEDGE_DELAY
            : Duration.ofMillis(Math.min(delayMs, Duration.ofHours(1).toMillis())));
  }
}
