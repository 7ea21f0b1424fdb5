package io.sampo.storage.shard;

import io.sampo.storage.optimizer.MergeTask;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The running, queued and finished merges of a shard since it was opened.
 *
 * @param queued an estimate, as each merge changes the remaining work
 * @param completed the most recent merges, newest first, including cancelled and failed ones
 * @param idle segments that need no merge
 */
public record OptimizerReport(
    List<Optimization> running,
    List<Queued> queued,
    List<Optimization> completed,
    List<SegmentSize> idle) {
  public static final OptimizerReport EMPTY =
      new OptimizerReport(List.of(), List.of(), List.of(), List.of());

  public OptimizerReport {
    running = List.copyOf(running);
    queued = List.copyOf(queued);
    completed = List.copyOf(completed);
    idle = List.copyOf(idle);
  }

  /** A segment's number and its count of live points, which is 0 if it holds only tombstones. */
  public record SegmentSize(int number, long points) {}

  /** A merge that is due but has not started. */
  public record Queued(MergeTask.Reason reason, List<SegmentSize> segments) {
    public Queued {
      segments = List.copyOf(segments);
    }
  }

  /** A running or finished merge of {@code segments} into the segment numbered {@code segment}. */
  public record Optimization(
      int segment,
      MergeTask.Reason reason,
      Outcome outcome,
      List<SegmentSize> segments,
      Instant started,
      @Nullable Instant ended,
      List<Stage> stages) {
    public Optimization {
      segments = List.copyOf(segments);
      stages = List.copyOf(stages);
    }
  }

  public sealed interface Outcome {
    record Running() implements Outcome {}

    record Done() implements Outcome {}

    /** The merge was cancelled and changed nothing. */
    record Cancelled(String reason) implements Outcome {}

    record Failed(String error) implements Outcome {}
  }

  /**
   * One stage of a merge. {@code done} is the number of points processed out of {@code total}. If
   * {@code total} is 0, the stage does not report progress.
   */
  public record Stage(Work work, Instant started, @Nullable Instant ended, long done, long total) {}

  public enum Work {
    /** Copying live rows. */
    COPY,
    /** Fetching a graph's links from another replica, as a part of {@link #INDEX}. */
    BORROW,
    /** Building vector indexes and syncing files. */
    INDEX
  }
}
