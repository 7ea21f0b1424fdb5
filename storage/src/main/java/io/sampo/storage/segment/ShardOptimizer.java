package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.index.graph.Workers;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.optimizer.OptimizerPlan;
import io.sampo.storage.optimizer.Rewrite;
import io.sampo.storage.optimizer.Thresholds;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.Work;
import io.sampo.storage.shard.ShardFigures.Optimizations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites segments in the background, one after the other. Operations go on meanwhile: the shard's
 * lock is held only to choose the segments and to put the new one in their place.
 */
final class ShardOptimizer {
  /** Ended rows that may be caught up with under the lock: well below a millisecond. */
  private static final int FEW = 1000;

  /** The arrays by row of a graph's build. Its links and codes are outside the heap. */
  private static final int GRAPH_HEAP_BYTES_PER_ROW = 32;

  private static final Duration HELD_POLL = Duration.ofMillis(50);

  private final ReentrantLock writing;
  private final Condition idle;
  private final ShardWriter writer;
  private final EngineSettings settings;
  private final Owner owner;
  private final RewriteHistory history = new RewriteHistory();

  // Guarded by the lock; volatile where other threads look.
  private volatile Thresholds thresholds;
  private volatile boolean due;
  private volatile boolean triggered;
  private volatile boolean closed;
  private volatile @Nullable String error;
  private volatile @Nullable Running running;
  private boolean scheduled;
  private boolean paused;

  /** Changed by the one task that runs. */
  private volatile Optimizations ended = Optimizations.NONE;

  /** The shard, asked and told under its lock. */
  interface Owner {
    /** Whether a failure forbids any change. */
    boolean hasFailed();

    /** The shard as it is now; also without the lock, as it was a moment ago. */
    Snapshot view();

    /** The segments are others now. */
    void segmentsChanged();
  }

  /** The rewrite under way. */
  private static final class Running {
    private final SegmentMerge merge;
    private final RewriteTracker tracker;
    private final List<@Nullable GraphSettings> graphs;

    /** Why it is to end early. */
    private volatile @Nullable String cancelled;

    Running(SegmentMerge merge, RewriteTracker tracker, List<@Nullable GraphSettings> graphs) {
      this.merge = merge;
      this.tracker = tracker;
      this.graphs = graphs;
    }
  }

  ShardOptimizer(
      ReentrantLock writing,
      ShardWriter writer,
      EngineSettings settings,
      Thresholds thresholds,
      Owner owner) {
    this.writing = writing;
    this.writer = writer;
    this.settings = settings;
    this.thresholds = thresholds;
    this.owner = owner;
    idle = writing.newCondition();
  }

  /** Why the last rewrite failed, {@code null} if it did not. */
  @Nullable String error() {
    return error;
  }

  /** What it means for the shard; any thread. */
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

  /** How many segments are being rewritten; any thread. */
  int running() {
    return running == null ? 0 : 1;
  }

  /** Rewrites that ended well; any thread. */
  Optimizations ended() {
    return ended;
  }

  /** What is done, was done and is to be done; any thread. */
  OptimizerReport report() {
    var now = running;
    return history.report(
        owner.view(),
        thresholds,
        now == null ? null : now.tracker.now(),
        now == null ? List.of() : now.merge.sources());
  }

  /** Takes over new thresholds, and what else the shard was told before; under the lock. */
  void configure(Thresholds changed) {
    thresholds = changed;
    var now = running;
    if (now != null && !changed.enabled()) {
      now.cancelled = "optimizations were turned off";
    } else if (now != null && !now.graphs.equals(graphs(now.merge))) {
      now.cancelled = "the settings of the index have changed";
    }
    wake();
  }

  /** How graphs of the new segment are to be built, whatever its size. */
  private List<@Nullable GraphSettings> graphs(SegmentMerge merge) {
    var graphs = new ArrayList<@Nullable GraphSettings>();
    for (var field : merge.merged().layout().slots()) {
      graphs.add(writer.indexing().graph(field, 1));
    }
    return graphs;
  }

  /** After a failure, lets the next rewrite be tried; under the lock. */
  void resume() {
    paused = false;
    wake();
  }

  /** Looks whether something is due; under the lock. */
  void wake() {
    if (scheduled || closed) {
      return;
    }
    due = next().isPresent();
    if (!due || paused || !thresholds.enabled() || owner.hasFailed()) {
      return;
    }
    scheduled = true;
    triggered = true;
    try {
      settings.background().execute(this::run);
    } catch (RejectedExecutionException _) {
      // The node is going down.
      scheduled = false;
    }
  }

  /** What is to be rewritten, and of which group it is. */
  private record Due(SegmentGroup group, Rewrite rewrite) {}

  private Optional<Due> next() {
    var view = owner.view();
    return OptimizerPlan.next(RewriteHistory.facts(view.segments()), thresholds)
        .map(rewrite -> new Due(writer.points(), rewrite))
        .or(
            () ->
                OptimizerPlan.next(RewriteHistory.facts(view.tombstones()), thresholds)
                    .map(rewrite -> new Due(writer.tombstones(), rewrite)));
  }

  private void run() {
    giveWay();
    var now = begin();
    if (now == null) {
      return;
    }
    Outcome outcome = new Outcome.Cancelled("the shard was closed");
    try (var scratch = settings.memory().open(MemoryBudget.Use.BUILD)) {
      reserve(scratch, points(now.merge) * heapBytesPerRow(now));
      if (rewrite(now)) {
        outcome = new Outcome.Done();
      }
      error = null;
    } catch (CancellationException _) {
      // `cancelled` says why
    } catch (StorageException e) {
      outcome = fail(e.failure().describe());
    } catch (RefusedException e) {
      outcome = fail(e.refusal().text());
    } catch (RuntimeException | Error e) {
      // Not again and again: what is wrong with these segments stays wrong.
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

  private long heapBytesPerRow(Running now) {
    boolean buildsGraph =
        writer.indexing().indexingBytes() > 0 && now.graphs.stream().anyMatch(Objects::nonNull);
    return buildsGraph ? GRAPH_HEAP_BYTES_PER_ROW : Integer.BYTES;
  }

  /** Fails only if the bytes can never fit: a busy node would otherwise starve its merges. */
  private static void reserve(Reservation scratch, long bytes) {
    try {
      scratch.grow(bytes);
    } catch (RefusedException e) {
      if (!(e.refusal() instanceof Refusal.Overloaded)) {
        throw e;
      }
      scratch.force(bytes);
    }
  }

  /** Whether the new segment has come in the place of the old ones. */
  private boolean rewrite(Running now) {
    var merge = now.merge;
    now.tracker.begin(Work.COPY, points(merge));
    var copied =
        merge.copy(
            () -> {
              now.tracker.progress(merge.merged().rowCount());
              giveWay();
              return isOver(now);
            });
    if (!copied) {
      return false;
    }
    now.tracker.progress(merge.merged().rowCount());
    now.tracker.begin(Work.INDEX, 0);
    merge.finish(
        writer.indexing(),
        new Workers(
            settings.helpers(),
            settings.buildThreads(),
            () -> {
              giveWay();
              return isOver(now);
            }));
    if (!replace(now)) {
      return false;
    }
    SegmentMemory.release(merge.sources(), writer.indexing());
    SegmentMemory.place(merge.merged(), writer.indexing(), true, () -> closed);
    return true;
  }

  /** Without the lock. */
  private void giveWay() {
    while (!closed && settings.holdsRewrites().getAsBoolean()) {
      LockSupport.parkNanos(HELD_POLL.toNanos());
    }
  }

  private static long points(SegmentMerge merge) {
    return merge.sources().stream().mapToLong(Segment::liveCount).sum();
  }

  private boolean isOver(Running now) {
    return closed || now.cancelled != null;
  }

  private @Nullable Running begin() {
    writing.lock();
    try {
      var next = next();
      if (closed || owner.hasFailed() || !thresholds.enabled() || next.isEmpty()) {
        scheduled = false;
        due = next.isPresent();
        return null;
      }
      var rewrite = next.get().rewrite();
      var isOfPoints = next.get().group() == writer.points();
      var sizes =
          RewriteHistory.sizes(
              isOfPoints ? owner.view().segments() : owner.view().tombstones(), rewrite.segments());
      var merge =
          writer.beginMerge(next.get().group(), rewrite.segments(), owner.view().operation());
      owner.segmentsChanged();
      var now =
          new Running(
              merge,
              new RewriteTracker(merge.merged().number(), rewrite.why(), sizes, settings.clock()),
              graphs(merge));
      running = now;
      return now;
    } catch (StorageException e) {
      error = e.failure().describe();
      paused = true;
      scheduled = false;
      return null;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Puts the new segment in place; {@code false} if the shard was closed, failed or emptied
   * meanwhile.
   */
  private boolean replace(Running now) {
    var merge = now.merge;
    while (!isOver(now)) {
      while (merge.catchUp() > FEW) {
        if (isOver(now)) {
          return false;
        }
      }
      var schemas = IndexBuild.schemas(List.of());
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
      // A payload index came or went meanwhile: too long a work to do under the lock.
      merge.adjust(schemas);
    }
    return false;
  }

  private Outcome fail(String why) {
    writing.lock();
    try {
      error = why;
      paused = true;
    } finally {
      writing.unlock();
    }
    return new Outcome.Failed(why);
  }

  private void end(Running now, Outcome outcome) {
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

  /** Ends background work; returns when it has ended. Under the lock. */
  void close() {
    closed = true;
    while (running != null) {
      idle.awaitUninterruptibly();
    }
  }
}
