package io.sampo.storage.engine;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the sealed files of a node's shards on one thread, at a limited rate: each shard soon
 * after it opens, and then weekly. Thread-safe.
 */
public final class Scrubber implements AutoCloseable {
  /** The default rate, which verifies 1.4 TB a day. */
  public static final long DEFAULT_BYTES_PER_SECOND = 16L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /** Interval between checks for shards to scrub. It also delays the first scrub after startup. */
  private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);

  static final Duration PASS_INTERVAL = Duration.ofDays(7);

  /**
   * Minimum number of bytes that each read counts towards the scrubber's rate limit. This ensures
   * that small reads are throttled too.
   */
  private static final int MIN_CHARGED_BYTES = 128 << 10;

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** The next scrub time of each shard. Weak keys let a closed shard's files be unmapped. */
  private final Map<SegmentedShard, Long> dueNanos = new WeakHashMap<>();

  Scrubber(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
  }

  /** Starts a scrubber. With a rate of 0 it does nothing. */
  public static Scrubber start(long bytesPerSecond, LongSupplier nanoTime) {
    var scrubber = new Scrubber(bytesPerSecond, nanoTime);
    if (bytesPerSecond > 0) {
      Thread.ofPlatform().daemon().name("sampo-scrub").start(scrubber::run);
    }
    return scrubber;
  }

  /** Schedules background checksum verification for a shard that has just been opened. */
  public void add(SegmentedShard shard) {
    schedule(shard, Duration.ZERO);
  }

  private synchronized void schedule(SegmentedShard shard, Duration delay) {
    dueNanos.put(shard, nanoTime.getAsLong() + delay.toNanos());
  }

  private synchronized Optional<SegmentedShard> mostOverdue() {
    long now = nanoTime.getAsLong();
    return dueNanos.entrySet().stream()
        .filter(due -> now - due.getValue() >= 0)
        .max(Comparator.comparingLong(due -> now - due.getValue()))
        .map(Map.Entry::getKey);
  }

  private void run() {
    while (pause(POLL_INTERVAL)) {
      scrubDue(this::pause);
    }
  }

  /**
   * Verifies the checksums of the shards that are due for a scrub.
   *
   * @param pause sleeps to enforce the rate limit, and returns false to stop the scrub
   */
  void scrubDue(Predicate<Duration> pause) {
    for (var due = mostOverdue(); due.isPresent() && closed.getCount() > 0; due = mostOverdue()) {
      var shard = due.get();
      try {
        shard.scrub(
            bytes ->
                pause.test(
                    Duration.ofSeconds(Math.max(bytes, MIN_CHARGED_BYTES))
                        .dividedBy(bytesPerSecond)));
        schedule(shard, PASS_INTERVAL);
      } catch (RuntimeException e) {
        LOG.warn("The scrub of a shard stopped early: {}", e.getMessage());
        schedule(shard, POLL_INTERVAL);
      }
    }
  }

  private boolean pause(Duration time) {
    try {
      return !closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      close();
      return false;
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
