package io.sampo.storage.engine;

import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.shard.OptimizerReport.Optimization;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.SegmentSize;
import io.sampo.storage.shard.OptimizerReport.Stage;
import io.sampo.storage.shard.OptimizerReport.Work;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks the progress of one merge. Updated by the merge thread, readable by any thread. */
final class MergeProgress {
  private final InstantSource clock;
  private volatile Optimization now;

  /** Starts tracking a merge whose output segment has the number {@code segment}. */
  MergeProgress(
      int segment, MergeTask.Reason reason, List<SegmentSize> segments, InstantSource clock) {
    this.clock = clock;
    now =
        new Optimization(
            segment, reason, new Outcome.Running(), segments, clock.instant(), null, List.of());
  }

  Optimization now() {
    return now;
  }

  /** Ends the merge's current stage, if any, and starts one of {@code total} work units. */
  void begin(Work work, long total) {
    var stages = ended();
    stages.add(new Stage(work, clock.instant(), null, 0, total));
    become(now.outcome(), null, stages);
  }

  /** Sets the amount of work completed in the current stage. */
  void progress(long done) {
    var stages = new ArrayList<>(now.stages());
    var last = stages.removeLast();
    if (last.done() != done) {
      stages.add(new Stage(last.work(), last.started(), last.ended(), done, last.total()));
      become(now.outcome(), null, stages);
    }
  }

  /** Records that the current stage has borrowed the links of {@code linked} of its rows. */
  void borrowed(Instant started, long linked, long rows) {
    var stages = new ArrayList<>(now.stages());
    stages.add(stages.size() - 1, new Stage(Work.BORROW, started, clock.instant(), linked, rows));
    become(now.outcome(), null, stages);
  }

  /** Marks the merge as finished and returns its final record. */
  Optimization end(Outcome outcome) {
    become(outcome, clock.instant(), ended());
    return now;
  }

  private void become(Outcome outcome, @Nullable Instant ended, List<Stage> stages) {
    now =
        new Optimization(
            now.segment(), now.reason(), outcome, now.segments(), now.started(), ended, stages);
  }

  private List<Stage> ended() {
    var stages = new ArrayList<>(now.stages());
    if (!stages.isEmpty()) {
      var last = stages.removeLast();
      stages.add(
          new Stage(last.work(), last.started(), clock.instant(), last.done(), last.total()));
    }
    return stages;
  }
}
