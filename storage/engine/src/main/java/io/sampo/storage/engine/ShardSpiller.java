package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.Spillable;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SpillPolicy;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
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

  private final ShardState state;
  private final ShardDamageHandler damageHandler;
  private final Consumer<Segment> seal;
  private final Runnable spilled;
  private final MemoryBudget budget;
  private final RetryDelay spillDelay;
  private final RetryDelay recoveryDelay;
  private final AtomicInteger spilling = new AtomicInteger();
  private volatile boolean isStarted;

  /**
   * Creates a spiller, which calls {@code seal} before and {@code spilled} after it writes files,
   * both under the lock.
   */
  ShardSpiller(
      ShardState state,
      EngineSettings settings,
      ShardDamageHandler damageHandler,
      Consumer<Segment> seal,
      Runnable spilled) {
    this.state = state;
    this.damageHandler = damageHandler;
    this.seal = seal;
    this.spilled = spilled;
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

  /** Returns none unless the shard serves. Retired segments hold memory until the next flush. */
  private Stream<Segment> segments() {
    var retired =
        state.writer().retired().stream().filter(one -> state.isServing() && one.isSealed());
    return Stream.concat(state.segments(), retired);
  }

  @Override
  public long spillableBytes() {
    return spillDelay.hasElapsed() ? segments().mapToLong(SpillPolicy::spillableBytes).sum() : 0;
  }

  @Override
  public void spill() {
    spillMatching(segment -> SpillPolicy.spillableBytes(segment) > 0, spillDelay);
  }

  boolean isRecoveryDue() {
    return isStarted && recoveryDelay.hasElapsed() && segments().anyMatch(SpillPolicy::needsFiles);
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
      var segments = segments().filter(isDue).toList();
      if (!segments.isEmpty() && tryLocked(() -> segments.forEach(seal))) {
        segments.stream().filter(Segment::isSealed).forEach(this::writeFiles);
        delay.recordAttempt(segments().filter(segments::contains).noneMatch(isDue));
        tryLocked(spilled); // Periodic maintenance does this for a busy shard.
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
      segment.indexFiles().spill(budget, state::isClosed);
    } catch (CancellationException _) {
      // Closing the shard frees the memory.
    } catch (RuntimeException | InternalError e) {
      report(e);
    }
  }

  private boolean tryLocked(Runnable action) {
    try {
      if (!state.lock().tryLock(LOCK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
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
      state.lock().unlock();
    }
    return true;
  }

  private void report(Throwable error) {
    boolean isExpected = error instanceof StorageException || error instanceof RejectedException;
    LOG.atWarn()
        .setCause(isExpected ? null : error)
        .log("Cannot move indexes to files, will retry: {}", error.getMessage());
    if (error instanceof StorageException failure) {
      damageHandler.report(failure);
    }
  }
}
