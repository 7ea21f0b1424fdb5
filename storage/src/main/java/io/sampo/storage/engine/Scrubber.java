package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the sealed files of a node's shards on one thread, at a limited rate: an open shard soon
 * after startup, a closed one within a week, and each weekly from then on. Thread-safe.
 */
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /** Interval between checks for shards to scrub. It also delays the first scrub after startup. */
  private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);

  static final Duration PASS_INTERVAL = Duration.ofDays(7);

  /**
   * Minimum number of bytes that each read counts towards the scrubber's rate limit. This ensures
   * that small reads are throttled too.
   */
  private static final int MIN_CHARGED_BYTES = 128 << 10;

  /** An odd constant that spreads consecutive hash codes over all longs. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Guarded by {@code this}, as is the queue. */
  private final Map<Path, Entry> entries = new HashMap<>();

  private final NavigableSet<Entry> queue =
      new TreeSet<>(Comparator.comparingLong(Entry::dueNanos).thenComparing(Entry::folder));
  private final long originNanos;

  /** A shard and the time of its next scrub, counted from {@link #originNanos}. */
  private record Entry(Path folder, long dueNanos, Target target) {}

  private sealed interface Target {}

  /** The reference is weak, so that the files of a failed shard can be unmapped. */
  private record Open(WeakReference<SegmentedShard> shard) implements Target {}

  private record Closed(Disk disk, Runnable open) implements Target {}

  Scrubber(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.originNanos = nanoTime.getAsLong();
  }

  /** Starts a scrubber. With a rate of 0 it does nothing. */
  public static Scrubber start(long bytesPerSecond, LongSupplier nanoTime) {
    var scrubber = new Scrubber(bytesPerSecond, nanoTime);
    if (bytesPerSecond > 0) {
      Thread.ofPlatform().daemon().name("sampo-scrub").start(scrubber::run);
    }
    return scrubber;
  }

  /**
   * Adds a shard that has just been opened. One that was closed keeps the time of its next scrub.
   */
  public synchronized void add(SegmentedShard shard) {
    var known = entries.get(shard.folder());
    // Opening has just verified the growing files.
    long first = shard.hasSealedSegments() ? now() : spread(shard.folder());
    long due = known != null && known.target instanceof Closed ? known.dueNanos : first;
    put(new Entry(shard.folder(), due, new Open(new WeakReference<>(shard))));
  }

  /**
   * Adds a closed shard. Those of a starting node are spread over the interval.
   *
   * @param open opens the shard, which then reports or repairs the damage that was found
   */
  public synchronized void add(ClosedShard shard, Runnable open) {
    var known = entries.get(shard.folder());

    put(
        new Entry(
            shard.folder(),
            known != null ? known.dueNanos : spread(shard.folder()),
            new Closed(shard.disk(), open)));
  }

  /** Forgets a deleted shard. */
  public synchronized void remove(Path folder) {
    var known = entries.remove(folder);
    if (known != null) {
      queue.remove(known);
    }
  }

  private void put(Entry entry) {
    remove(entry.folder);
    entries.put(entry.folder, entry);
    queue.add(entry);
  }

  private synchronized void postpone(Path folder, Duration delay) {
    var known = entries.get(folder);
    if (known != null) {
      put(new Entry(folder, now() + delay.toNanos(), known.target));
    }
  }

  private synchronized boolean isCurrent(Entry entry) {
    return entry.equals(entries.get(entry.folder));
  }

  private synchronized Optional<Entry> mostOverdue() {
    return queue.stream().findFirst().filter(entry -> entry.dueNanos <= now());
  }

  private long spread(Path folder) {
    return now() + Math.floorMod(folder.hashCode() * SPREAD, PASS_INTERVAL.toNanos());
  }

  private long now() {
    return nanoTime.getAsLong() - originNanos;
  }

  private void run() {
    while (pause(POLL_INTERVAL)) {
      scrubDue(this::pause);
    }
  }

  /**
   * Verifies the shards that are due for a scrub.
   *
   * @param pause sleeps to enforce the rate limit, and returns false to stop the scrub
   */
  void scrubDue(Predicate<Duration> pause) {
    for (var due = mostOverdue(); due.isPresent() && closed.getCount() > 0; due = mostOverdue()) {
      var entry = due.get();
      try {
        scrub(
            entry,
            bytes ->
                pause.test(
                    Duration.ofSeconds(Math.max(bytes, MIN_CHARGED_BYTES))
                        .dividedBy(bytesPerSecond)));
        // A shard that has closed meanwhile was verified only in part.
        postpone(
            entry.folder,
            entry.target instanceof Closed || isCurrent(entry) ? PASS_INTERVAL : POLL_INTERVAL);
      } catch (RuntimeException e) {
        if (isCurrent(entry)) {
          LOG.warn("The scrub of {} stopped early: {}", entry.folder, e.getMessage());
        }
        postpone(entry.folder, POLL_INTERVAL);
      }
    }
  }

  private void scrub(Entry entry, IntPredicate pace) {
    switch (entry.target) {
      case Open(var reference) ->
          Optional.ofNullable(reference.get()).ifPresent(shard -> shard.scrub(pace));
      case Closed(var disk, var open) -> {
        try {
          if (new ClosedShard(disk, entry.folder).scrub(pace)) {
            open.run();
          }
        } catch (StorageException e) {
          if (isCurrent(entry)) { // otherwise the shard has opened, and its files have changed
            if (e.failure() instanceof StorageFailure.Corrupt damage) {
              new ShardIntegrityChecker(disk, entry.folder).mark(damage);
            }
            open.run();
          }
          throw e;
        }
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
