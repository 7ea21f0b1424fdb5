package io.sampo.storage.engine;

import io.sampo.runtime.Backoff;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.write.WritableSegmentSet;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the upkeep of an open shard's id and payload indexes, in at most one background task.
 * Thread-safe. A run has four steps:
 *
 * <ol>
 *   <li>It seals the appendable segment if writes have paused and its indexes are large, because
 *       only a sealed segment can have index files.
 *   <li>The {@link ShardSpiller} builds the indexes that were denied memory as files.
 *   <li>It writes the missing files of sealed segments, and applies their memory settings. Files
 *       are missing if a segment was just sealed or comes from an earlier release.
 *   <li>Under the lock, it retries failed indexes and merges, starts a due consolidation, and has
 *       new files listed in the manifest.
 * </ol>
 *
 * <p>The spiller also runs by itself when the node is short of memory, and ends with step 4.
 */
final class ShardIndexMaintainer {
  private static final Logger LOG = LoggerFactory.getLogger(ShardIndexMaintainer.class);

  /**
   * Maximum retry delay after a failure to write index files, counted in maintenance runs. This is
   * about 20 minutes at the default flush interval.
   */
  private static final int MAX_BACKOFF_RUNS = 256;

  /**
   * Heap usage of indexes at which an idle appendable segment is sealed early. Smaller indexes stay
   * on the heap, because they are quick to rebuild at startup.
   */
  private static final long MIN_IDLE_HEAP_BYTES = 4L << 20;

  private static final Duration IDLE_TIME = Duration.ofSeconds(20);

  private final ShardState state;
  private final ShardWriter writer;
  private final EngineSettings settings;
  private final ShardOptimizer optimizer;
  private final ShardCommitter committer;
  private final ShardDamageHandler damageHandler;
  private final ShardCacheClient cache;
  private final ShardSpiller spiller;

  /** True while the background task is queued or runs. */
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  // Only the background task uses the following fields.

  /**
   * The retry backoff of each segment whose index files could not be written, by segment number.
   */
  private final Map<Integer, Retry> backoffs = new HashMap<>();

  private long runs;
  private long lastOperation = -1;
  private Instant idleFrom = Instant.MAX;

  private record Retry(long delayRuns, long untilRun) {}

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
        || hasLargeHeapIndexes(state.view())
        || sealed(state.view()).stream().anyMatch(ShardIndexMaintainer::needsFileUpkeep)
        || committer.hasUnlistedFiles();
  }

  /** Returns true if index files may need to be written, preloaded or pinned. */
  private static boolean needsFileUpkeep(SegmentView view) {
    var files = view.segment().indexFiles();
    return !files.isComplete() || !files.hasMemoryModes(idMode(view));
  }

  /** Returns true while a run or the spiller may use the shard's mapped files. */
  boolean isBusy() {
    return isScheduled.get() || spiller.isBusy();
  }

  private void run() {
    try (var _ = state.holdFiles()) {
      if (state.isServing()) {
        if (hasBecomeIdle(state.view())) {
          sealAppendable(writer.points());
        }
        spiller.recover();
        completeFiles(state.view());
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

  private static boolean hasLargeHeapIndexes(ShardSearcher shard) {
    return shard.segments().getLast().segment().indexes().neededHeapBytes() >= MIN_IDLE_HEAP_BYTES;
  }

  /**
   * Returns true if the appendable segment should be sealed to free heap: writes have paused and
   * its indexes are large. Returns true at most once per pause in writes.
   */
  private boolean hasBecomeIdle(ShardSearcher shard) {
    if (!hasLargeHeapIndexes(shard)) {
      return false;
    }
    var now = settings.clock().instant();
    if (shard.operation() != lastOperation) {
      lastOperation = shard.operation();
      idleFrom = now.plus(IDLE_TIME);
    }
    if (now.isBefore(idleFrom)) {
      return false;
    }
    idleFrom = Instant.MAX;
    return true;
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

  /**
   * Writes the missing index files of sealed segments, and applies their page cache settings.
   *
   * @throws StorageException {@code Corrupt} if a segment is damaged
   */
  private void completeFiles(ShardSearcher shard) {
    runs++;
    var views = sealed(shard);
    backoffs.keySet().retainAll(views.stream().map(view -> view.segment().number()).toList());
    for (var view : views) {
      try {
        completeWithBackoff(view.segment());
        view.segment().indexFiles().applyMemoryModes(idMode(view));
      } catch (CancellationException _) {
        // The segment was closed or its indexes changed. The next run continues.
      }
    }
  }

  private void completeWithBackoff(Segment segment) {
    var backoff = backoffs.get(segment.number());
    if ((backoff == null || runs >= backoff.untilRun) && !complete(segment, settings.memory())) {
      long delay = Backoff.next(backoff == null ? 0 : backoff.delayRuns, 1, MAX_BACKOFF_RUNS);
      backoffs.put(segment.number(), new Retry(delay, runs + delay));
    }
  }

  /** Writes the missing index files of a sealed segment. Returns false if any is still missing. */
  static boolean complete(Segment segment, MemoryBudget budget) {
    var files = segment.indexFiles();
    try {
      if (!files.isComplete()) {
        files.complete(budget);
      }
    } catch (StorageException e) {
      if (e.isCorrupt()) {
        throw e;
      }
      LOG.warn("Cannot write an index file, will retry: {}", e.failure().describe());
    }
    return files.isComplete();
  }

  private static @Nullable Memory idMode(SegmentView view) {
    return view.indexing().config().params().idTracker();
  }

  static List<SegmentView> sealed(ShardSearcher shard) {
    return Stream.concat(shard.segments().stream(), shard.tombstones().stream())
        .filter(view -> view.segment().isSealed())
        .toList();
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
