package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.write.WritableSegmentSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the upkeep of an open shard's id and payload indexes, in at most one background task.
 * Thread-safe. A run has four steps:
 *
 * <ol>
 *   <li>It seals the appendable segment if writes have paused and its indexes are large, because
 *       only a sealed segment can have index files.
 *   <li>The {@link ShardSpiller} builds the indexes that were denied memory as files.
 *   <li>The {@link BackgroundIndexFileMaintainer} writes the missing files of sealed segments.
 *   <li>Under the lock, it retries failed indexes and merges, starts a due consolidation, and has
 *       new files listed in the manifest.
 * </ol>
 *
 * <p>The spiller also runs by itself when the node is short of memory, and ends with step 4.
 */
final class ShardIndexMaintainer {
  private final ShardState state;
  private final ShardWriter writer;
  private final EngineSettings settings;
  private final ShardOptimizer optimizer;
  private final ShardCommitter committer;
  private final ShardDamageHandler damageHandler;
  private final ShardCacheClient cache;
  private final BackgroundIndexFileMaintainer files;
  private final ShardSpiller spiller;

  /** True while the background task is queued or runs. */
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  ShardIndexMaintainer(
      ShardState state,
      EngineSettings settings,
      ShardOptimizer optimizer,
      ShardCommitter committer,
      ShardDamageHandler damageHandler,
      ShardCacheClient cache) {
    this.state = state;
    this.settings = settings;
    this.optimizer = optimizer;
    this.committer = committer;
    this.damageHandler = damageHandler;
    this.cache = cache;
    writer = state.writer();
    files = new BackgroundIndexFileMaintainer(settings.memory(), settings.clock());
    spiller = new ShardSpiller(state, settings, damageHandler, this::seal, this::finishRun);
  }

  void enableSpilling() {
    spiller.start();
    relieveMemory();
  }

  /** Moves indexes to files on the caller's thread, if memory is too short to wait for a run. */
  void relieveMemory() {
    assert !state.lock().isHeldByCurrentThread() : "index files are written under the lock";
    spiller.throttle();
    if (writer.indexes().hasFailures()) {
      spiller.recover();
    }
  }

  /** Starts a run if it has work to do, and none is scheduled. */
  void startIfDue() {
    if (!isDue() || !isScheduled.compareAndSet(false, true)) {
      return;
    }
    try {
      settings.background().execute(this::run);
    } catch (RejectedExecutionException _) {
      // The node is shutting down.
    }
  }

  boolean isDue() {
    return writer.indexes().isRetryDue()
        || spiller.isRecoveryDue()
        || optimizer.isRetryDue()
        || optimizer.isConsolidationDue()
        || BackgroundIndexFileMaintainer.isDue(state.view())
        || committer.hasUnlistedFiles();
  }

  /** Returns true while a run or the spiller may use the shard's mapped files. */
  boolean isBusy() {
    return isScheduled.get() || spiller.isBusy();
  }

  private void run() {
    try (var _ = state.holdFiles()) {
      if (state.isServing()) {
        if (files.hasBecomeIdle(state.view())) {
          sealAppendable(writer.points());
        }
        spiller.recover();
        files.run(state.view());
        finishRun();
      }
    } catch (StorageException e) {
      damageHandler.report(e);
    } catch (InternalError fault) {
      damageHandler.reportCauseOf(fault);
    } finally {
      isScheduled.set(false);
    }
  }

  private void sealAppendable(WritableSegmentSet group) {
    state.runLocked(() -> {
      try {
        if (state.isServing()) {
          group.roll();
          state.publish();
          optimizer.wake();
        }
      } catch (StorageException e) {
        // A full disk is harmless here: no new segment was created, and the current one is intact.
        if (!e.isDiskFull()) {
          damageHandler.fail(e);
        }
      }
    });
  }

  private void finishRun() {
    state.runBetweenOperations(() -> {
      if (state.isServing()) {
        writer.indexes().retry(writer.points().segments());
        cache.update(); // a segment may have been sealed, or have new index files
        if (optimizer.isRetryDue()) {
          optimizer.resume();
        } else if (optimizer.isConsolidationDue()) {
          optimizer.wake();
        }
        committer.flushIfFilesUnlisted();
      }
    });
  }

  /** Seals a segment if it is still appendable. */
  private void seal(Segment segment) {
    for (var group : writer.groups()) {
      if (!segment.isSealed() && group.segments().contains(segment)) {
        sealAppendable(group);
      }
    }
  }

  void close() {
    spiller.close();
  }
}
