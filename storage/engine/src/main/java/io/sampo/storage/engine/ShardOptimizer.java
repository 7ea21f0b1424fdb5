package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.optimizer.IndexingDelay;
import io.sampo.storage.optimizer.MergePolicy;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.optimizer.MergeThresholds;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.write.WritableSegmentSet;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.ShardStats.Optimizations;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/// Decides when a shard's segments are merged and indexed, one merge at a time. {@link MergePolicy}
/// says which merge is *due*, and a {@link RunningMerge} carries it out.
///
/// 1. After every change, and when the {@link SegmentConsolidator} has counted enough searches,
///    {@link #wake} looks for a due merge. Unless {@link IndexingDelay} or {@link LinkWait} lets it
///    wait, a task is *scheduled* on the background executor.
/// 2. The task plans again, since the segments may have changed, and *runs* what fits on the disk.
/// 3. Its end wakes the optimizer again. A failure *pauses* merging until {@link #resume}, which is
///    due after a delay unless damage or a bug has caused the failure.
///
/// At most one task is scheduled, and a merge runs only within that task.
final class ShardOptimizer {
  private static final String CLOSED = "the shard was closed";
  private static final String TURNED_OFF = "optimizations were turned off";

  private static final Duration DELAY_POLL = IndexingDelay.WINDOW.dividedBy(4);

  private final ShardState state;
  private final Condition idle;
  private final ShardWriter writer;
  private final EngineSettings settings;
  private final Owner owner;
  private final LinkLender.Finder lenders;
  private final MergeHistory history = new MergeHistory();
  private final RetryDelay retryDelay;
  private final MergeSpaceCheck space;
  private final SegmentConsolidator consolidator;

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
  private final IndexingDelay delay = new IndexingDelay();
  private final LinkWait linkWait;
  private final VacuumRequest vacuum = new VacuumRequest();
  private boolean isTimerSet;

  /** Totals of completed merges. Written only by the running merge task. */
  private volatile Optimizations ended = Optimizations.NONE;

  /** Callbacks to the shard, invoked under its lock. */
  interface Owner {

    void segmentsChanged();

    /** Reports the storage error that ended a merge. Called without the lock. */
    void mergeFailed(StorageException failure);

    /** Reports an unexpected error of a merge, and returns true if damage explains it. */
    boolean mergeCrashed(Throwable error);
  }

  ShardOptimizer(
      ShardState state,
      EngineSettings settings,
      MergeThresholds thresholds,
      LinkLender.Finder lenders,
      Owner owner) {
    this.state = state;
    writer = state.writer();
    this.settings = settings;
    this.thresholds = thresholds;
    this.owner = owner;
    this.lenders = lenders;
    linkWait = new LinkWait(lenders);
    idle = state.lock().newCondition();
    space = new MergeSpaceCheck(settings.disk().budget(writer.folder()), writer.folder());
    consolidator = new SegmentConsolidator(settings.cache());
    retryDelay = new RetryDelay(settings.clock());
  }

  /** Returns the most rows whose graph build needs no more than half of the memory budget. */
  static long maxSegmentRows(MemoryBudget memory) {
    return memory.limitBytes() / 2 / RunningMerge.GRAPH_HEAP_BYTES_PER_ROW;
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

  /** Returns true if a merge is running, or is due and can start. Thread-safe. */
  boolean willMerge() {
    return error == null && !isIdle();
  }

  /** Returns true if the running merge has this source. Thread-safe. */
  boolean isMerging(Segment segment) {
    var now = running;
    return now != null && now.sources().contains(segment);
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
        state.view(),
        thresholds,
        now == null ? null : now.progress().now(),
        now == null ? List.of() : now.sources());
  }

  /** Applies new thresholds and cancels a merge that they make obsolete. Requires the lock. */
  void configure(MergeThresholds changed) {
    thresholds = changed;
    var now = running;
    if (now != null && !changed.enabled()) {
      now.cancel(TURNED_OFF);
    } else if (now != null && now.isOutdated()) {
      now.cancel("the settings of the index have changed");
    }
    wake();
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
    if (now != null && now.sources().contains(segment)) {
      now.cancel("an index file is damaged");
      error = null;
    }
    resume();
  }

  /** Rewrites the segments that hold any deleted data, and the given ones. Requires the lock. */
  CompletionStage<Void> vacuum(List<Integer> segments) {
    var done = vacuum.start(writer.nextSegment(), segments);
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
    if (vacuum.isDone(state.view().segments()) && vacuum.isDone(state.view().tombstones())) {
      vacuum.complete();
    } else if (!thresholds.enabled()) {
      vacuum.fail(TURNED_OFF);
    } else if (paused || state.hasFailed()) {
      vacuum.fail(Objects.requireNonNullElse(error, "the shard has failed"));
      if (next().isEmpty()) {
        // Only the request has failed. An idle shard would otherwise keep the error for good.
        paused = false;
        error = null;
      }
    }
  }

  /**
   * Returns true if a merge that was denied memory, disk space or a file should be tried again.
   * Thread-safe.
   */
  boolean isRetryDue() {
    return lacksRoom && running == null && retryDelay.hasElapsed();
  }

  /** Returns true if searches have made a merge due, which no event signals. Thread-safe. */
  boolean isConsolidationDue() {
    return !due && running == null && consolidator.findPaid(state.view(), thresholds).isPresent();
  }

  /** Schedules a merge if one is due. Requires the lock. */
  void wake() {
    wake(true);
  }

  /** Schedules a due graph build even if it is waiting for rows or links. Requires the lock. */
  void startIndexing() {
    wake(false);
  }

  private void wake(boolean mayDelay) {
    observeWrites();
    if (scheduled || closed) {
      return;
    }
    settleVacuum();
    var next = next();
    due = next.isPresent();
    if (lacksRoom && !(due && thresholds.enabled())) {
      lacksRoom = false;
      paused = false;
      error = null;
    }
    if (!due || paused || !thresholds.enabled() || state.hasFailed()) {
      linkWait.end();
      return;
    }
    triggered = true;
    if (!mayDelay) {
      delay.end();
      linkWait.end();
    } else if (isDelayed(next.orElseThrow())) {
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
    for (var view : state.view().segments()) {
      var segment = view.segment();
      if (!segment.isSealed()) {
        delay.written(segment.number(), segment.bytes());
      }
    }
    delay.tick(settings.clock().instant());
  }

  private boolean isDelayed(DueMerge next) {
    var views = state.view().segments();
    if (vacuum.isPending() || writer.indexing().config().optimizers().hidesUnindexed()) {
      return false;
    }
    boolean awaitsRows =
        !linkWait.isWaiting()
            && writer.indexing().mayDelayIndexing(writer.schema().fields())
            && delay.delays(next.merge(), MergeHistory.mergeStats(views), thresholds, scans(views));
    return awaitsRows || linkWait.delays(next.merge(), views, settings.clock().instant());
  }

  /** Returns the most searches that have scanned a vector field for lack of a graph. */
  private static long scans(List<SegmentView> views) {
    long most = 0;
    for (var view : views) {
      for (var vectors : view.segment().vectors()) {
        if (vectors instanceof DenseFieldStorage dense
            && dense.unindexedBytes(view.indexing()) > 0) {
          most = Math.max(most, dense.codes().searches());
        }
      }
    }
    return most;
  }

  /** Looks for due merges again soon, because no event signals that a delay has ended. */
  private void wakeLater() {
    if (!isTimerSet) {
      isTimerSet = true;
      CompletableFuture.delayedExecutor(
              DELAY_POLL.toMillis(), TimeUnit.MILLISECONDS, settings.background())
          .execute(this::onTimer);
    }
  }

  private void onTimer() {
    state.runLocked(() -> {
      isTimerSet = false;
      wake();
    });
  }

  /** A merge that should run next, and the segments (points or tombstones) that it applies to. */
  private record DueMerge(WritableSegmentSet group, MergeTask merge) {}

  private Optional<DueMerge> next() {
    var view = state.view();
    return next(writer.points(), view.segments())
        .or(() -> next(writer.tombstones(), view.tombstones()))
        .or(() ->
            consolidator.plan(view, thresholds).map(merge -> new DueMerge(writer.points(), merge)));
  }

  private Optional<DueMerge> next(WritableSegmentSet group, List<SegmentView> views) {
    var stats = MergeHistory.mergeStats(views);
    return space
        .findUrgent(stats)
        .or(() -> vacuum.plan(MergePolicy.next(stats, thresholds), views))
        .map(merge -> new DueMerge(group, merge));
  }

  private void run() {
    RunningMerge.awaitUnpaused(settings, () -> closed);
    state.callLocked(this::begin).ifPresent(this::run);
  }

  private void run(RunningMerge now) {
    Outcome outcome = null;
    try {
      outcome = now.run(lenders) ? new Outcome.Done() : null;
      error = null;
      lacksRoom = false;
      retryDelay.recordAttempt(true);
    } catch (CancellationException _) {
      // The merge knows the reason.
    } catch (StorageException e) {
      if (now.hasSources()) {
        outcome = fail(e.failure().describe());
        retryUnlessDamage(e);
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
      if (e instanceof OutOfMemoryError || !owner.mergeCrashed(e)) {
        throw e;
      }
    } finally {
      if (!(outcome instanceof Outcome.Done)) {
        now.discard();
      }
      var reason = Objects.requireNonNullElse(now.cancellation(), CLOSED);
      end(now, outcome == null ? new Outcome.Cancelled(reason) : outcome);
    }
  }

  /** No event signals that the disk has room, or the process has descriptors again. */
  private void retryUnlessDamage(StorageException failure) {
    if (!failure.isDamage()) {
      retryDelay.recordAttempt(false);
      lacksRoom = true;
    }
  }

  /** Begins the due merge, if there still is one. Requires the lock. */
  private Optional<RunningMerge> begin() {
    try {
      settleVacuum();
      var next = closed ? Optional.<DueMerge>empty() : next(); // closed segments cannot be read
      if (state.hasFailed() || !thresholds.enabled() || next.isEmpty()) {
        scheduled = false;
        due = next.isPresent();
        return Optional.empty();
      }
      var isOfPoints = next.get().group() == writer.points();
      var views = isOfPoints ? state.view().segments() : state.view().tombstones();
      var merge = linkWait.begin(next.get().merge(), views);
      var fit =
          space
              .findFitting(merge, MergeHistory.mergeStats(views), thresholds)
              .orElseThrow(space::diskFull);
      running =
          new RunningMerge(
              state,
              settings,
              owner,
              next.get().group(),
              fit.merge(),
              () -> space.mustYield(fit.use()));
      return Optional.of(running);
    } catch (StorageException e) {
      error = e.failure().describe();
      paused = true;
      retryUnlessDamage(e);
      scheduled = false;
      settleVacuum();
      return Optional.empty();
    }
  }

  private Outcome fail(String reason) {
    state.runLocked(() -> {
      error = reason;
      lacksRoom = false;
      paused = true;
    });
    return new Outcome.Failed(reason);
  }

  private void end(RunningMerge now, Outcome outcome) {
    var done = now.progress().end(outcome);
    history.add(done);
    if (outcome instanceof Outcome.Done && done.ended() != null) {
      var took = Duration.between(done.started(), done.ended());
      ended = ended.and(now.outputRows(), took, done.ended());
    }
    state.runLocked(() -> {
      running = null;
      scheduled = false;
      idle.signalAll();
      wake();
    });
  }

  /** Stops background work and waits for the running merge to end. Requires the lock. */
  void close() {
    closed = true;
    vacuum.fail(CLOSED);
    var now = running;
    if (now != null) {
      now.cancel(CLOSED);
    }
    while (running != null) {
      idle.awaitUninterruptibly();
    }
  }
}
