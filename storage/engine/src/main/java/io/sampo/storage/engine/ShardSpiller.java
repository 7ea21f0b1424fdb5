package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.Spillable;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SpillPolicy;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a shard's indexes to files: when the node needs their memory, and when they were denied
 * memory themselves. Reads and writes continue meanwhile. Thread-safe; call it without the shard's
 * lock.
 */
final class ShardSpiller implements Spillable {
  private static final Logger LOG = LoggerFactory.getLogger(ShardSpiller.class);

  /** How long to wait for a running operation. Other shards may free their memory sooner. */
  private static final long LOCK_TIMEOUT_MILLIS = 200;

  private final Lock writing;
  private final Owner owner;
  private final MemoryBudget budget;
  private final RetryDelay spillDelay;
  private final RetryDelay recoveryDelay;
  private final AtomicInteger spilling = new AtomicInteger();
  private volatile boolean isStarted;

  /** Callbacks to the shard. */
  interface Owner {
    /** Returns the segments that hold memory, or none if the shard has failed or is closed. */
    List<Segment> segments();

    boolean isClosed();

    /** Seals a segment if it is still appendable. Called under the lock. */
    void seal(Segment segment);

    /** Reports that index files were written. Called under the lock. */
    void spilled();

    void spillFailed(StorageException failure);
  }

  ShardSpiller(Lock writing, EngineSettings settings, Owner owner) {
    this.writing = writing;
    this.owner = owner;
    budget = settings.memory();
    spillDelay = new RetryDelay(settings.clock());
    recoveryDelay = new RetryDelay(settings.clock());
  }

  void start() {
    isStarted = true;
    budget.spiller().register(this);
  }

  void close() {
    budget.spiller().unregister(this);
  }

  /** Helps to spill the node's indexes if they grow faster than the background moves them. */
  void throttle() {
    if (isStarted) {
      budget.spiller().throttle(this);
    }
  }

  @Override
  public long spillableBytes() {
    return spillDelay.hasElapsed()
        ? owner.segments().stream().mapToLong(SpillPolicy::spillableBytes).sum()
        : 0;
  }

  @Override
  public void spill() {
    spillMatching(segment -> SpillPolicy.spillableBytes(segment) > 0, spillDelay);
  }

  boolean isRecoveryDue() {
    return isStarted
        && recoveryDelay.hasElapsed()
        && owner.segments().stream().anyMatch(SpillPolicy::needsFiles);
  }

  /** Builds the indexes that were denied memory as files. */
  void recover() {
    if (isRecoveryDue()) {
      spillMatching(SpillPolicy::needsFiles, recoveryDelay);
    }
  }

  /** Returns true while a thread is moving this shard's indexes. */
  boolean isBusy() {
    return spilling.get() > 0;
  }

  private void spillMatching(Predicate<Segment> isDue, RetryDelay delay) {
    spilling.incrementAndGet();
    try {
      var segments = owner.segments().stream().filter(isDue).toList();
      if (!segments.isEmpty() && tryLocked(() -> segments.forEach(owner::seal))) {
        segments.stream().filter(Segment::isSealed).forEach(this::writeFiles);
        delay.recordAttempt(owner.segments().stream().filter(segments::contains).noneMatch(isDue));
        tryLocked(owner::spilled); // Periodic maintenance does this for a busy shard.
      }
    } finally {
      spilling.decrementAndGet();
    }
  }

  /**
   * Does not throw, because it may run within another shard's write. The JVM reports an unreadable
   * mapped file as an {@link InternalError}.
   */
  private void writeFiles(Segment segment) {
    try {
      segment.indexFiles().spill(budget, owner::isClosed);
    } catch (CancellationException _) {
      // Closing the shard frees the memory.
    } catch (RuntimeException | InternalError e) {
      report(e);
    }
  }

  private boolean tryLocked(Runnable action) {
    try {
      if (!writing.tryLock(LOCK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
        return false;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
    try {
      action.run();
    } catch (RuntimeException e) {
      report(e);
    } finally {
      writing.unlock();
    }
    return true;
  }

  private void report(Throwable error) {
    boolean isExpected = error instanceof StorageException || error instanceof RejectedException;
    LOG.atWarn()
        .setCause(isExpected ? null : error)
        .log("Cannot move indexes to files, will retry: {}", error.getMessage());
    if (error instanceof StorageException failure) {
      owner.spillFailed(failure);
    }
  }
}
