package io.sampo.storage.engine;

import io.sampo.storage.io.Hold;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.search.ReadRecovery;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the parts of a {@link SegmentedShard} share: its lock, its writer, its current view, and
 * whether it still serves. That class defines the terms and the states.
 */
final class ShardState {
  private static final Logger LOG = LoggerFactory.getLogger(ShardState.class);

  /** How soon a thread that waits for the lock notices that an operation has taken it. */
  private static final long LOCK_POLL_MILLIS = 5;

  /** Fair, so that back-to-back operations cannot starve flushes and merges. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final ShardWriter writer;
  private final ReadRecovery recovery;

  /** The actions that run when the current operation ends. Also guards {@link #isApplying}. */
  private final List<Runnable> postponed = new ArrayList<>();

  private boolean isApplying;
  private volatile ShardSearcher view;
  private volatile @Nullable StorageException failure;
  private volatile boolean isClosed;

  /**
   * Publishes the first view.
   *
   * @param operation the last operation that the writer's segments contain
   * @param recovery deals with the damage found by all reads of a view
   */
  ShardState(ShardWriter writer, long operation, ReadRecovery recovery) {
    this.writer = writer;
    this.recovery = recovery;
    view = writer.snapshot(operation, recovery);
  }

  ReentrantLock lock() {
    return lock;
  }

  void runLocked(Runnable action) {
    WritePool.lock(lock);
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  <T> T callLocked(Supplier<T> action) {
    WritePool.lock(lock);
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /** Runs an operation under the lock, and then the actions that were postponed for it. */
  <T> T apply(Supplier<T> operation) {
    return callLocked(() -> {
      synchronized (postponed) {
        isApplying = true;
      }
      try (var _ = holdFiles()) {
        return operation.get();
      } finally {
        runPostponed();
      }
    });
  }

  private void runPostponed() {
    List<Runnable> due;
    synchronized (postponed) {
      isApplying = false;
      due = List.copyOf(postponed);
      postponed.clear();
    }
    for (var action : due) {
      try {
        action.run();
      } catch (RuntimeException e) {
        LOG.error("{}: an action that waited for an operation has failed", writer.folder(), e);
      }
    }
  }

  /**
   * Runs an action under the lock, or leaves it to the thread that is applying an operation. An
   * operation can take minutes, and threads that serve all shards must not wait for it.
   */
  void runBetweenOperations(Runnable action) {
    do {
      synchronized (postponed) {
        if (isApplying) {
          postponed.add(action);
          return;
        }
      }
    } while (!tryLock());
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  private boolean tryLock() {
    try {
      return lock.tryLock(LOCK_POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      lock.lock();
      return true;
    }
  }

  /** Returns the writer. Only its thread-safe methods may be called without the lock. */
  ShardWriter writer() {
    return writer;
  }

  ShardSearcher view() {
    return view;
  }

  /** Keeps the files that a task finds from now on mapped, until it closes the result. */
  Hold holdFiles() {
    return writer.unmapper().enter();
  }

  /** Runs a task on the current view, whose files stay mapped meanwhile. Needs no lock. */
  <T> T read(Function<ShardSearcher, T> task) {
    try (var _ = holdFiles()) {
      return task.apply(view);
    }
  }

  /** Shows readers a change of the segments that is not an operation. Requires the lock. */
  void publish() {
    publish(view.operation());
  }

  /** Shows readers everything that was written up to an operation. Requires the lock. */
  void publish(long operation) {
    assert lock.isHeldByCurrentThread() : "a view is published without the lock";
    assert operation >= view.operation() : "the view goes back to operation " + operation;
    view = writer.snapshot(operation, recovery);
  }

  /** Returns the point and tombstone segments of the view, or none unless the shard serves. */
  Stream<Segment> segments() {
    var current = view;
    return Stream.concat(current.segments().stream(), current.tombstones().stream())
        .filter(_ -> isServing())
        .map(SegmentView::segment);
  }

  boolean isServing() {
    return failure == null && !isClosed;
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** Returns the error that has made the shard fail, or {@code null}. */
  @Nullable StorageException failure() {
    return failure;
  }

  /** Makes the shard reject operations and flushes until it is reopened. Needs no lock. */
  void fail(StorageException cause) {
    failure = cause;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Keeps background work from changing the segments from now on. Requires the lock. */
  void markClosed() {
    assert lock.isHeldByCurrentThread() : "the shard is closed without the lock";
    isClosed = true;
  }
}
