package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.ScrubTarget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies a node's shards and logs weekly, on one thread and at a limited rate. Logs, and shards
 * with sealed files, are also due when they first open after a start. The {@link ScrubSchedule}
 * survives restarts. Thread-safe.
 */
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /**
   * Interval between checks for due targets, and between saves of the schedule during a pass. It
   * also delays the first scrub after startup.
   */
  static final Duration POLL_INTERVAL = Duration.ofMinutes(1);

  /** Interval between saves of an idle schedule, which only record the time that has passed. */
  private static final Duration IDLE_SAVE_INTERVAL = Duration.ofHours(1);

  static final Duration PASS_INTERVAL = Duration.ofDays(7);

  /**
   * Minimum number of bytes that each read counts towards the scrubber's rate limit. This ensures
   * that small reads are throttled too.
   */
  private static final int MIN_CHARGED_BYTES = 128 << 10;

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;
  private final ScrubStateFile file;
  private final ScrubSchedule schedule;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Guarded by {@code this}. */
  private long savedNanos;

  Scrubber(long bytesPerSecond, LongSupplier nanoTime, ScrubStateFile file) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    this.file = file;
    schedule = new ScrubSchedule(file.read(), file::keyOf, nanoTime);
    savedNanos = nanoTime.getAsLong();
  }

  /** Starts the scrubber of a storage folder. With a rate of 0 it does nothing by itself. */
  public static Scrubber start(
      Disk disk, Path storage, long bytesPerSecond, InstantSource clock, LongSupplier nanoTime) {
    var scrubber = new Scrubber(bytesPerSecond, nanoTime, new ScrubStateFile(disk, storage, clock));
    if (bytesPerSecond > 0) {
      Thread.ofPlatform().daemon().name("sampo-scrub").start(scrubber::run);
    }
    return scrubber;
  }

  /** Adds files other than a shard's. */
  public void add(Path folder, ScrubTarget target) {
    schedule.add(folder, target);
    schedule.hasten(folder);
  }

  /** Adds a shard that has just been opened. */
  public void add(SegmentedShard shard) {
    schedule.add(shard.folder(), new Open(new WeakReference<>(shard)));
    if (shard.hasSealedSegments()) { // opening has verified the growing files
      schedule.hasten(shard.folder());
    }
  }

  /**
   * Adds a closed shard.
   *
   * @param open opens the shard, which then reports or repairs the damage that was found
   */
  public void add(ClosedShard shard, Runnable open) {
    schedule.add(shard.folder(), new Closed(shard, open));
  }

  /** Forgets a deleted shard. */
  public void remove(Path folder) {
    schedule.remove(folder);
  }

  /** The reference is weak, so that the files of a failed shard can be unmapped. */
  private record Open(WeakReference<SegmentedShard> shard) implements ScrubTarget {
    @Override
    public void scrub(ScrubCursor cursor) {
      Optional.ofNullable(shard.get()).ifPresent(open -> open.scrub(cursor));
    }
  }

  /** Compared by identity, because a shard that has opened and closed again has other files. */
  private final class Closed implements ScrubTarget {
    private final ClosedShard shard;
    private final Runnable open;

    Closed(ClosedShard shard, Runnable open) {
      this.shard = shard;
      this.open = open;
    }

    @Override
    public void scrub(ScrubCursor cursor) {
      try {
        if (shard.scrub(cursor)) {
          open.run();
        }
      } catch (StorageException e) {
        if (schedule.isCurrent(shard.folder(), this)) {
          if (e.failure() instanceof StorageFailure.Corrupt damage) {
            new ShardIntegrityChecker(shard.disk(), shard.folder()).mark(damage);
          }
          open.run();
        }
        throw e;
      }
    }
  }

  private void run() {
    while (pause(POLL_INTERVAL)) {
      scrubDue(this::pause);
    }
  }

  /** Verifies everything at full speed, on the calling thread. */
  public void scrubAll() {
    schedule.entries().forEach(entry -> scrub(entry, ScrubCursor.unpaced()));
    saveAfter(Duration.ZERO);
  }

  /**
   * Verifies the targets that are due.
   *
   * @param pause sleeps to enforce the rate limit, and returns false to stop the scrub
   */
  void scrubDue(Predicate<Duration> pause) {
    var due = schedule.mostOverdue();
    boolean isIdle = due.isEmpty();
    for (; due.isPresent() && closed.getCount() > 0; due = schedule.mostOverdue()) {
      var cursor = cursorOf(due.get(), pause);
      scrub(due.get(), cursor);
      if (cursor.isStopped()) {
        return;
      }
    }
    saveAfter(isIdle ? IDLE_SAVE_INTERVAL : Duration.ZERO);
  }

  private ScrubCursor cursorOf(ScrubSchedule.Entry entry, Predicate<Duration> pause) {
    return new ScrubCursor(
        entry.place(),
        (place, bytes) -> {
          schedule.advance(entry.folder(), place);
          saveAfter(POLL_INTERVAL);
          return pause.test(
              Duration.ofSeconds(Math.max(bytes, MIN_CHARGED_BYTES)).dividedBy(bytesPerSecond));
        });
  }

  private void scrub(ScrubSchedule.Entry entry, ScrubCursor cursor) {
    var folder = entry.folder();
    try {
      entry.target().scrub(cursor);
      if (cursor.isStopped()) {
        return;
      }
      // An open shard that has closed meanwhile was verified only in part.
      if (entry.target() instanceof Closed || schedule.isCurrent(folder, entry.target())) {
        schedule.postpone(folder, PASS_INTERVAL, 0);
        return;
      }
    } catch (RuntimeException | InternalError e) { // a mapped file that cannot be read
      if (schedule.isCurrent(folder, entry.target())) {
        LOG.warn("The scrub of {} stopped early: {}", folder, e.getMessage());
      }
    }
    schedule.postpone(folder, POLL_INTERVAL, cursor.place());
  }

  /** Saves the schedule unless that was done within the interval. */
  private synchronized void saveAfter(Duration interval) {
    if (closed.getCount() > 0 && nanoTime.getAsLong() - savedNanos >= interval.toNanos()) {
      file.write(schedule.progress());
      savedNanos = nanoTime.getAsLong();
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

  /** Saves the schedule, and stops the running pass at its next pause. */
  @Override
  public synchronized void close() {
    if (bytesPerSecond > 0) {
      saveAfter(Duration.ZERO);
    }
    closed.countDown();
  }
}
