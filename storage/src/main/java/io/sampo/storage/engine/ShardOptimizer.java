package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.optimizer.BulkUploadDetector;
import io.sampo.storage.optimizer.MergePolicy;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.optimizer.MergeThresholds;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.PayloadIndexBuilder;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.WritableSegmentSet;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.Work;
import io.sampo.storage.shard.ShardStats.Optimizations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Merges and indexes segments in the background, one merge at a time. Writes continue meanwhile:
 * the shard's lock is held only to pick the sources and to swap in the output.
 */
final class ShardOptimizer {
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
  private static final int GRAPH_HEAP_BYTES_PER_ROW = 64;

  private static final String CLOSED = "the shard was closed";
  private static final String TURNED_OFF = "optimizations were turned off";

  private static final Duration PAUSE_POLL = Duration.ofMillis(50);
  private static final Duration UPLOAD_POLL = BulkUploadDetector.WINDOW.dividedBy(4);

  private final ReentrantLock writing;
  private final Condition idle;
  private final ShardWriter writer;
  private final EngineSettings settings;
  private final Owner owner;
  private final MergeHistory history = new MergeHistory();
  private final RetryDelay retryDelay;
  private final MergeSpaceCheck space;

  // The following fields are written under the shard's lock; volatile ones are read without it.
  private volatile MergeThresholds thresholds;
  private volatile boolean due;
  private volatile boolean triggered;
  private volatile boolean closed;
  private volatile @Nullable String error;
  private volatile @Nullable RunningMerge running;
  private volatile boolean lacksRoom;
  private boolean scheduled;
  private boolean paused;
  private final BulkUploadDetector uploads = new BulkUploadDetector();
  private final VacuumRequest vacuum = new VacuumRequest();
  private boolean isTimerSet;

  /** Totals of completed merges. Written only by the running merge task. */
  private volatile Optimizations ended = Optimizations.NONE;

  /** Callbacks to the shard, invoked under its lock. */
  interface Owner {
    /** Returns true if a storage failure has made the shard read-only. */
    boolean hasFailed();

    /**
     * Returns the shard's current searcher, which may be slightly stale if the caller does not hold
     * the shard's lock.
     */
    ShardSearcher view();

    void segmentsChanged();

    /** Reports the storage error that ended a merge. Called without the lock. */
    void mergeFailed(StorageException failure);
  }

  private static final class RunningMerge {
    private final DiskBudget.Use use;
    private final SegmentMerger merge;
    private final MergeProgress tracker;
    private final List<@Nullable GraphSettings> graphs;

    /** The reason why the merge was cancelled, or {@code null}. */
    private volatile @Nullable String cancelled;

    RunningMerge(
        DiskBudget.Use use,
        SegmentMerger merge,
        MergeProgress tracker,
        List<@Nullable GraphSettings> graphs) {
      this.use = use;
      this.merge = merge;
      this.tracker = tracker;
      this.graphs = graphs;
    }
  }

  ShardOptimizer(
      ReentrantLock writing,
      ShardWriter writer,
      EngineSettings settings,
      MergeThresholds thresholds,
      Owner owner) {
    this.writing = writing;
    this.writer = writer;
    this.settings = settings;
    this.thresholds = thresholds;
    this.owner = owner;
    idle = writing.newCondition();
    space = new MergeSpaceCheck(settings.disk().budget(writer.folder()), writer.folder());
    retryDelay = new RetryDelay(settings.clock());
  }

  /** Returns the most rows whose graph build needs no more than half of the memory budget. */
  static long maxSegmentRows(MemoryBudget memory) {
    return memory.limitBytes() / 2 / GRAPH_HEAP_BYTES_PER_ROW;
  }

  /** Returns the error of the last merge, or {@code null} if it succeeded. */
  @Nullable String error() {
    return error;
  }

  /** Returns the shard's optimizer status. Thread-safe. */
  CollectionInfo.Status status() {
    if (error != null) {
      return CollectionInfo.Status.RED;
    }
    if (running != null) {
      return CollectionInfo.Status.YELLOW;
    }
    if (due) {
      return triggered ? CollectionInfo.Status.YELLOW : CollectionInfo.Status.GREY;
    }
    return CollectionInfo.Status.GREEN;
  }

  /** Returns true if no merge is running, waiting or has failed. Thread-safe. */
  boolean isIdle() {
    return running == null && error == null && !(due && thresholds.enabled());
  }

  int running() {
    return running == null ? 0 : 1;
  }

  /** Returns the totals of successful merges. Thread-safe. */
  Optimizations ended() {
    return ended;
  }

  /** Reports running, finished and queued merges. Thread-safe. */
  OptimizerReport report() {
    var now = running;
    return history.report(
        owner.view(),
        thresholds,
        now == null ? null : now.tracker.now(),
        now == null ? List.of() : now.merge.sources());
  }

  /** Applies new thresholds and cancels a merge that they make obsolete. Requires the lock. */
  void configure(MergeThresholds changed) {
    thresholds = changed;
    var now = running;
    if (now != null && !changed.enabled()) {
      now.cancelled = TURNED_OFF;
    } else if (now != null && !now.graphs.equals(graphs(now.merge))) {
      now.cancelled = "the settings of the index have changed";
    }
    wake();
  }

  /**
   * Returns the configured graph settings for each vector field of the merged segment, even if the
   * segment is too small to be indexed.
   */
  private List<@Nullable GraphSettings> graphs(SegmentMerger merge) {
    var graphs = new ArrayList<@Nullable GraphSettings>();
    for (var field : merge.merged().layout().slots()) {
      graphs.add(writer.indexing().graph(field));
    }
    return graphs;
  }

  /** Allows merges again after a failure. Requires the lock. */
  void resume() {
    paused = false;
    wake();
  }

  /**
   * Plans again after a segment has lost a damaged index. A running merge of that segment is
   * cancelled, because it may have copied the damage. Requires the lock.
   */
  void indexDiscarded(Segment segment) {
    var now = running;
    if (now != null && now.merge.sources().contains(segment)) {
      now.cancelled = "an index file is damaged";
      error = null;
    }
    resume();
  }

  /** Rewrites the segments that hold any deleted data. Requires the lock. */
  CompletionStage<Void> vacuum() {
    var done = vacuum.start(writer.nextSegment());
    if (closed) {
      vacuum.fail(CLOSED);
    }
    resume();
    return done;
  }

  /** Ends a requested vacuum that is done or cannot go on. No merge may be running. */
  private void settleVacuum() {
    if (!vacuum.isPending()) {
      return;
    }
    if (vacuum.isDone(owner.view().segments()) && vacuum.isDone(owner.view().tombstones())) {
      vacuum.complete();
    } else if (!thresholds.enabled()) {
      vacuum.fail(TURNED_OFF);
    } else if (paused || owner.hasFailed()) {
      vacuum.fail(Objects.requireNonNullElse(error, "the shard has failed"));
      if (next().isEmpty()) {
        // Only the request has failed. An idle shard would otherwise keep the error for good.
        paused = false;
        error = null;
      }
    }
  }

  /**
   * Returns true if a merge that was denied memory or disk space should be tried again.
   * Thread-safe.
   */
  boolean isRetryDue() {
    return lacksRoom && running == null && retryDelay.hasElapsed();
  }

  /** Schedules a merge if one is due. Requires the lock. */
  void wake() {
    observeWrites();
    if (scheduled || closed) {
      return;
    }
    settleVacuum();
    uploads.tick(settings.clock().instant());
    var next = next();
    due = next.isPresent();
    if (lacksRoom && !(due && thresholds.enabled())) {
      lacksRoom = false;
      paused = false;
      error = null;
    }
    if (!due || paused || !thresholds.enabled() || owner.hasFailed()) {
      return;
    }
    triggered = true;
    if (waitsForUpload(next.orElseThrow())) {
      wakeLater();
      return;
    }
    scheduled = true;
    try {
      settings.background().execute(this::run);
    } catch (RejectedExecutionException _) {
      // The node is shutting down.
      scheduled = false;
    }
  }

  private void observeWrites() {
    for (var view : owner.view().segments()) {
      var segment = view.segment();
      if (!segment.isSealed()) {
        uploads.written(segment.number(), segment.bytes());
      }
    }
  }

  private boolean waitsForUpload(DueMerge next) {
    return writer.indexing().mayDelayIndexing(writer.schema().fields())
        && uploads.delays(
            next.merge(), MergeHistory.mergeStats(owner.view().segments()), thresholds);
  }

  /**
   * Schedules another check for due merges after a short delay. Polling is needed because no event
   * signals that a bulk upload has ended.
   */
  private void wakeLater() {
    if (!isTimerSet) {
      isTimerSet = true;
      CompletableFuture.delayedExecutor(
              UPLOAD_POLL.toMillis(), TimeUnit.MILLISECONDS, settings.background())
          .execute(this::onTimer);
    }
  }

  private void onTimer() {
    writing.lock();
    try {
      isTimerSet = false;
      wake();
    } finally {
      writing.unlock();
    }
  }

  /** A merge that should run next, and the segments (points or tombstones) that it applies to. */
  private record DueMerge(WritableSegmentSet group, MergeTask merge) {}

  private Optional<DueMerge> next() {
    var view = owner.view();
    return next(writer.points(), view.segments())
        .or(() -> next(writer.tombstones(), view.tombstones()));
  }

  private Optional<DueMerge> next(WritableSegmentSet group, List<SegmentView> views) {
    var stats = MergeHistory.mergeStats(views);
    return space
        .findUrgent(stats)
        .or(() -> vacuum.plan(MergePolicy.next(stats, thresholds), views))
        .map(merge -> new DueMerge(group, merge));
  }

  private void run() {
    awaitUnpaused();
    var now = begin();
    if (now == null) {
      return;
    }
    Outcome outcome = new Outcome.Cancelled(CLOSED);
    try (var scratch = settings.memory().open(MemoryBudget.Use.BUILD)) {
      reserve(scratch, points(now.merge) * heapBytesPerRow(now));
      if (merge(now)) {
        outcome = new Outcome.Done();
      }
      error = null;
      lacksRoom = false;
      retryDelay.recordAttempt(true);
    } catch (CancellationException _) {
      // `cancelled` holds the reason.
    } catch (StorageException e) {
      // Ignore the error if a shard reset has deleted the merge's source segments.
      if (isOfCurrentSegments(now.merge)) {
        outcome = fail(e.failure().describe());
        retryIfDiskFull(e);
        owner.mergeFailed(e);
      }
    } catch (RejectedException e) {
      outcome = fail(e.rejection().text());
      retryDelay.recordAttempt(false);
      lacksRoom = true;
      settings.memory().spiller().spillAll();
    } catch (RuntimeException | Error e) {
      // Pause merging: a retry with the same segments would fail again.
      outcome = fail(e.toString());
      throw e;
    } finally {
      if (!(outcome instanceof Outcome.Done)) {
        now.merge.discard();
      }
      var why = now.cancelled;
      end(
          now,
          outcome instanceof Outcome.Cancelled && why != null
              ? new Outcome.Cancelled(why)
              : outcome);
    }
  }

  /** No event signals that the disk has room again. */
  private void retryIfDiskFull(StorageException failure) {
    if (failure.isDiskFull()) {
      retryDelay.recordAttempt(false);
      lacksRoom = true;
    }
  }

  private boolean isOfCurrentSegments(SegmentMerger merge) {
    writing.lock();
    try {
      return merge.group().contains(merge.sources());
    } finally {
      writing.unlock();
    }
  }

  private long heapBytesPerRow(RunningMerge now) {
    boolean buildsGraph =
        !now.merge.preservesRowNumbers()
            && writer.indexing().indexingBytes() > 0
            && now.graphs.stream().anyMatch(Objects::nonNull);
    return buildsGraph ? GRAPH_HEAP_BYTES_PER_ROW : Integer.BYTES;
  }

  /**
   * Reserves memory for a merge. If other work is using the memory budget, the reservation is
   * granted anyway and exceeds it. Throws only if the amount could never fit in the budget.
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

  /** Runs a merge. Returns true if its output replaced the sources. */
  private boolean merge(RunningMerge now) {
    var merge = now.merge;
    now.tracker.begin(Work.COPY, points(merge));
    var copied =
        merge.copy(() -> {
          now.tracker.progress(merge.merged().rowCount());
          awaitUnpaused();
          return isOver(now);
        });
    if (!copied) {
      return false;
    }
    now.tracker.progress(merge.merged().rowCount());
    now.tracker.begin(Work.INDEX, 0);
    writeIndexFiles(now, writer.schemas(merge));
    merge.finish(
        writer.indexing(),
        new GraphBuildParallelLoop(
            settings.helpers(),
            settings.buildThreads(),
            () -> {
              awaitUnpaused();
              return isOver(now);
            }));
    SegmentPageCachePolicy.disableReadAhead(merge.merged(), writer.indexing());
    if (!replace(now)) {
      return false;
    }
    SegmentPageCachePolicy.release(merge.sources(), writer.indexing());
    merge.merged().indexFiles().applyMemoryModes(writer.indexing().config().params().idTracker());
    return true;
  }

  /** Writes the merged segment's id index and the given payload indexes, and drops any others. */
  private void writeIndexFiles(RunningMerge now, Map<JsonPath, FieldSchema> schemas) {
    now.merge
        .merged()
        .indexFiles()
        .adjust(
            schemas,
            settings.memory(),
            () -> {
              awaitUnpaused();
              return isOver(now);
            });
  }

  /** Blocks while the node has paused merges. Must not hold the lock. */
  private void awaitUnpaused() {
    while (!closed && settings.mergesPaused().getAsBoolean()) {
      LockSupport.parkNanos(PAUSE_POLL.toNanos());
    }
  }

  private static long points(SegmentMerger merge) {
    return merge.sources().stream().mapToLong(Segment::liveCount).sum();
  }

  private boolean isOver(RunningMerge now) {
    if (now.cancelled == null && space.mustYield(now.use)) {
      now.cancelled = "the disk is almost full";
    }
    return closed || now.cancelled != null;
  }

  private @Nullable RunningMerge begin() {
    writing.lock();
    try {
      settleVacuum();
      var next = closed ? Optional.<DueMerge>empty() : next(); // closed segments cannot be read
      if (owner.hasFailed() || !thresholds.enabled() || next.isEmpty()) {
        scheduled = false;
        due = next.isPresent();
        return null;
      }
      var isOfPoints = next.get().group() == writer.points();
      var views = isOfPoints ? owner.view().segments() : owner.view().tombstones();
      var fit =
          space
              .findFitting(next.get().merge(), MergeHistory.mergeStats(views), thresholds)
              .orElseThrow(space::diskFull);
      var rewrite = fit.merge();
      uploads.started(rewrite);
      var sizes = MergeHistory.sizes(views, rewrite.segments());
      var merge = writer.beginMerge(next.get().group(), rewrite, owner.view().operation());
      owner.segmentsChanged();
      var now =
          new RunningMerge(
              fit.use(),
              merge,
              new MergeProgress(merge.merged().number(), rewrite.why(), sizes, settings.clock()),
              graphs(merge));
      running = now;
      return now;
    } catch (StorageException e) {
      error = e.failure().describe();
      paused = true;
      retryIfDiskFull(e);
      scheduled = false;
      settleVacuum();
      return null;
    } finally {
      writing.unlock();
    }
  }

  /** Swaps in the merged segment. Returns false if the shard was closed, failed or reset. */
  private boolean replace(RunningMerge now) {
    var merge = now.merge;
    while (!isOver(now)) {
      for (int round = 0;
          round < MAX_CATCH_UP_ROUNDS && merge.catchUp() > MAX_LOCKED_CATCH_UP;
          round++) {
        if (isOver(now)) {
          return false;
        }
      }
      var schemas = PayloadIndexBuilder.schemas(List.of());
      writing.lock();
      try {
        if (isOver(now) || owner.hasFailed()) {
          return false;
        }
        schemas = writer.schemas(merge);
        if (merge.merged().indexes().schemas().equals(schemas)) {
          var replaced = writer.replace(merge);
          if (replaced) {
            owner.segmentsChanged();
          }
          return replaced;
        }
      } finally {
        writing.unlock();
      }
      // Payload indexes were created or dropped during the merge. Update the merged segment's
      // indexes outside the lock, because building them is slow.
      writeIndexFiles(now, schemas);
    }
    return false;
  }

  private Outcome fail(String why) {
    writing.lock();
    try {
      error = why;
      lacksRoom = false;
      paused = true;
    } finally {
      writing.unlock();
    }
    return new Outcome.Failed(why);
  }

  private void end(RunningMerge now, Outcome outcome) {
    var done = now.tracker.end(outcome);
    history.add(done);
    if (outcome instanceof Outcome.Done && done.ended() != null) {
      var took = Duration.between(done.started(), done.ended());
      ended = ended.and(now.merge.merged().rowCount(), took, done.ended());
    }
    writing.lock();
    try {
      running = null;
      scheduled = false;
      idle.signalAll();
      wake();
    } finally {
      writing.unlock();
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Stops background work and waits for the running merge to end. Requires the lock. */
  void close() {
    closed = true;
    vacuum.fail(CLOSED);
    while (running != null) {
      idle.awaitUninterruptibly();
    }
  }
}
