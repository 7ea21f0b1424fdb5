package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.write.WritableSegmentSet;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.OptimizerReport.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Carries out one merge that the {@link ShardOptimizer} has chosen, while writes continue.
///
/// 1. The constructor seals the *sources* and creates the *output*, under the shard's lock.
/// 2. {@link #run} copies the sources' live rows to the output, and builds its indexes.
/// 3. It *catches up*: it replays the deletions and payload updates that the sources got meanwhile.
/// 4. Under the lock, it replays the last of those, and swaps the output in.
///
/// Readers do not see the output before step 4, so a merge that fails or is cancelled changes no
/// point. One thread calls {@link #run}; any may cancel or describe the merge.
final class RunningMerge {
  /**
   * Number of pending changes that a merge may replay while it holds the shard's lock. These are
   * the deletions and payload updates that arrived during the merge. Replaying this many takes
   * about 1 ms.
   */
  private static final int MAX_LOCKED_CATCH_UP = 1000;

  /**
   * Maximum number of times that a merge replays concurrent writes without the shard's lock. It
   * then takes the lock and replays the rest.
   */
  private static final int MAX_CATCH_UP_ROUNDS = 8;

  /** Heap bytes per row of a graph build. Links and quantized vectors are off heap. */
  static final int GRAPH_HEAP_BYTES_PER_ROW = 64;

  private static final Duration PAUSE_POLL = Duration.ofMillis(50);

  private final ShardState state;
  private final ShardWriter writer;
  private final EngineSettings settings;
  private final ShardOptimizer.Owner owner;
  private final BooleanSupplier lacksSpace;
  private final SegmentMerger merger;
  private final MergeProgress progress;

  /** The graph settings that were configured when the merge began. */
  private final List<@Nullable GraphSettings> graphs;

  /** The reason why the merge was cancelled, or {@code null}. */
  private volatile @Nullable String cancellation;

  /**
   * Begins a merge. Requires the lock.
   *
   * @param group the segments of points or those of tombstones
   * @param lacksSpace returns true once the merge must give its disk space to others
   */
  RunningMerge(
      ShardState state,
      EngineSettings settings,
      ShardOptimizer.Owner owner,
      WritableSegmentSet group,
      MergeTask task,
      BooleanSupplier lacksSpace) {
    this.state = state;
    writer = state.writer();
    this.settings = settings;
    this.owner = owner;
    this.lacksSpace = lacksSpace;
    var view = state.view();
    var sizes =
        MergeHistory.sizes(
            group == writer.points() ? view.segments() : view.tombstones(), task.segments());
    merger = writer.beginMerge(group, task, view.operation());
    owner.segmentsChanged();
    progress = new MergeProgress(merger.merged().number(), task.reason(), sizes, settings.clock());
    graphs = configuredGraphs();
  }

  List<Segment> sources() {
    return merger.sources();
  }

  MergeProgress progress() {
    return progress;
  }

  int outputRows() {
    return merger.merged().rowCount();
  }

  /** Makes {@link #run} end soon. */
  void cancel(String reason) {
    cancellation = reason;
  }

  @Nullable String cancellation() {
    return cancellation;
  }

  /** Returns true if the settings of a graph have changed since the merge began. */
  boolean isOutdated() {
    return !graphs.equals(configuredGraphs());
  }

  /** Returns the settings for each vector field, even if the output is too small to be indexed. */
  private List<@Nullable GraphSettings> configuredGraphs() {
    var configured = new ArrayList<@Nullable GraphSettings>();
    for (var field : merger.merged().layout().slots()) {
      configured.add(writer.indexing().graph(field));
    }
    return configured;
  }

  /** Returns false if a reset of the shard has deleted the sources. */
  boolean hasSources() {
    return state.callLocked(() -> merger.group().contains(merger.sources()));
  }

  /**
   * Runs the merge, and returns true if its output has replaced the sources. After anything else,
   * the caller must {@link #discard} the output.
   *
   * @throws CancellationException if it is cancelled while it builds an index
   * @throws RejectedException if the memory budget is too small for it
   * @throws StorageException if a source is damaged, or the output cannot be written
   */
  boolean run(LinkLender.Finder lenders) {
    try (var _ = state.view().tryKeep();
        var scratch = settings.memory().open(MemoryBudget.Use.BUILD)) {
      if (!hasSources()) { // so the view that is kept does not have them
        return false;
      }
      long points = merger.sources().stream().mapToLong(Segment::liveCount).sum();
      reserve(scratch, points * heapBytesPerRow());
      if (!copy(points)) {
        return false;
      }
      index(lenders);
      if (!replace()) {
        return false;
      }
      SegmentPageCachePolicy.release(merger.sources(), writer.indexing());
      var idTracker = writer.indexing().config().params().idTracker();
      merger.merged().indexFiles().applyMemoryModes(idTracker);
      return true;
    }
  }

  void discard() {
    merger.discard();
  }

  private long heapBytesPerRow() {
    boolean buildsGraph =
        !merger.preservesRowNumbers()
            && writer.indexing().indexingBytes() > 0
            && graphs.stream().anyMatch(Objects::nonNull);
    return buildsGraph ? GRAPH_HEAP_BYTES_PER_ROW : Integer.BYTES;
  }

  /**
   * Reserves memory. If other work is using the memory budget, the reservation is granted anyway
   * and exceeds it. Throws only if the amount could never fit in the budget.
   */
  private static void reserve(Reservation scratch, long bytes) {
    try {
      scratch.grow(bytes);
    } catch (RejectedException e) {
      if (!(e.rejection() instanceof Rejection.Overloaded)) {
        throw e;
      }
      scratch.force(bytes);
    }
  }

  private boolean copy(long points) {
    progress.begin(Work.COPY, points);
    boolean isCopied =
        merger.copy(() -> {
          progress.progress(outputRows());
          return isOverAfterPause();
        });
    progress.progress(outputRows());
    return isCopied;
  }

  private void index(LinkLender.Finder lenders) {
    progress.begin(Work.INDEX, 0);
    writeIndexFiles(writer.schemas(merger));
    var indexing = writer.indexing();
    var workers =
        new GraphBuildParallelLoop(
            settings.helpers(), settings.buildThreads(), this::isOverAfterPause);
    try (var borrower =
        new LinkBorrower(
            lenders, merger.merged(), indexing, progress, settings.clock(), workers.cancelled())) {
      merger.finish(indexing, borrower, workers);
    }
    SegmentPageCachePolicy.disableReadAhead(merger.merged(), writer.indexing());
  }

  /** Writes the output's id index and the given payload indexes, and drops any others. */
  private void writeIndexFiles(Map<JsonPath, FieldSchema> schemas) {
    merger.merged().indexFiles().adjust(schemas, settings.memory(), this::isOverAfterPause);
  }

  /** Swaps in the output. Returns false if the shard was closed, failed or reset. */
  private boolean replace() {
    while (catchUp()) {
      Map<JsonPath, FieldSchema> schemas;
      state.lock().lock();
      try {
        if (isOver() || state.hasFailed()) {
          return false;
        }
        schemas = writer.schemas(merger);
        if (merger.merged().indexes().schemas().equals(schemas)) {
          boolean isReplaced = writer.replace(merger);
          if (isReplaced) {
            owner.segmentsChanged();
          }
          return isReplaced;
        }
      } finally {
        state.lock().unlock();
      }
      // Payload indexes were created or dropped during the merge. Building them is too slow for
      // the lock.
      writeIndexFiles(schemas);
    }
    return false;
  }

  /** Replays changes without the lock until few remain. Returns false if cancelled. */
  private boolean catchUp() {
    for (int round = 0; !isOver(); round++) {
      if (round == MAX_CATCH_UP_ROUNDS || merger.catchUp() <= MAX_LOCKED_CATCH_UP) {
        return true;
      }
    }
    return false;
  }

  private boolean isOverAfterPause() {
    awaitUnpaused(settings, () -> cancellation != null);
    return isOver();
  }

  /** Blocks while the node has paused merges, unless cancelled. Must not hold the lock. */
  static void awaitUnpaused(EngineSettings settings, BooleanSupplier isCancelled) {
    while (!isCancelled.getAsBoolean() && settings.mergesPaused().getAsBoolean()) {
      LockSupport.parkNanos(PAUSE_POLL.toNanos());
    }
  }

  private boolean isOver() {
    if (cancellation == null && lacksSpace.getAsBoolean()) {
      cancellation = "the disk is almost full";
    }
    return cancellation != null;
  }
}
