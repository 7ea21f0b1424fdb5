package io.sampo.storage.engine;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.segment.SegmentView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request to rewrite all segments that hold deleted or overwritten data, however little. It
 * covers only the segments that existed when it was made, so it ends although writes go on.
 * Requires the shard's lock.
 */
final class VacuumRequest {
  private final Set<Integer> named = new HashSet<>();
  private int segmentBound;
  private @Nullable CompletableFuture<Void> done;

  /**
   * Starts a request for the segments below a number, or extends the pending one.
   *
   * @param segments those to rewrite even if no row was deleted or updated in them
   */
  CompletionStage<Void> start(int nextSegment, List<Integer> segments) {
    segmentBound = nextSegment;
    if (done == null) {
      done = new CompletableFuture<>();
      named.clear();
    }
    named.addAll(segments);
    // The caller's actions must not run under the shard's lock.
    return done.whenCompleteAsync((_, _) -> {}, Thread.ofVirtual()::start);
  }

  boolean isPending() {
    return done != null;
  }

  /** Returns the next merge of a group of segments. One that is due anyway goes first. */
  Optional<MergeTask> plan(Optional<MergeTask> due, List<SegmentView> views) {
    if (done == null) {
      return due;
    }
    if (due.isEmpty()) {
      return remaining(views)
          .min(Comparator.comparingInt(view -> view.segment().number()))
          .map(VacuumRequest::rewrite);
    }
    // A compaction of payloads would carry deleted vectors into a segment beyond the bound.
    return remaining(views)
        .filter(view -> due.get().equals(task(MergeTask.Reason.PAYLOADS, view)))
        .findAny()
        .map(VacuumRequest::rewrite)
        .or(() -> due);
  }

  /** Returns true if none of these segments is left to rewrite. */
  boolean isDone(List<SegmentView> views) {
    return remaining(views).findAny().isEmpty();
  }

  private Stream<SegmentView> remaining(List<SegmentView> views) {
    return views.stream()
        .filter(view -> view.segment().number() < segmentBound && view.bound() > 0)
        .filter(view ->
            hasDeletedVectors(view)
                || view.payloads().count() > 0
                || named.contains(view.segment().number()));
  }

  private static boolean hasDeletedVectors(SegmentView view) {
    return view.live() < view.bound() || !view.schema().hasAll(view.segment().layout().slots());
  }

  private static MergeTask rewrite(SegmentView view) {
    return task(
        hasDeletedVectors(view) ? MergeTask.Reason.VACUUM : MergeTask.Reason.PAYLOADS, view);
  }

  private static MergeTask task(MergeTask.Reason reason, SegmentView view) {
    return new MergeTask(reason, List.of(view.segment().number()));
  }

  void complete() {
    if (done != null) {
      done.complete(null);
      done = null;
    }
  }

  void fail(String reason) {
    if (done != null) {
      done.completeExceptionally(new RejectedException(new Rejection.ShardUnavailable(reason)));
      done = null;
    }
  }
}
