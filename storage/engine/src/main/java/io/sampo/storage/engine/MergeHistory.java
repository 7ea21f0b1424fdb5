package io.sampo.storage.engine;

import io.sampo.storage.optimizer.MergeCandidateStats;
import io.sampo.storage.optimizer.MergePolicy;
import io.sampo.storage.optimizer.MergeThresholds;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.RowsByPayloadValueGrouper;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Optimization;
import io.sampo.storage.shard.OptimizerReport.Queued;
import io.sampo.storage.shard.OptimizerReport.SegmentSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records recent merges and builds the optimizer report for operators. Thread-safe. */
final class MergeHistory {
  /** Number of finished merges to retain, a few kilobytes in total. */
  private static final int MAX_ENTRIES = 64;

  private final Deque<Optimization> ended = new ArrayDeque<>();

  synchronized void add(Optimization one) {
    ended.addFirst(one);
    if (ended.size() > MAX_ENTRIES) {
      ended.removeLast();
    }
  }

  private synchronized List<Optimization> ended() {
    return List.copyOf(ended);
  }

  /**
   * Reports running, queued and finished merges, and idle segments.
   *
   * @param sources the inputs of the running merge
   */
  OptimizerReport report(
      ShardSearcher view,
      MergeThresholds thresholds,
      @Nullable Optimization running,
      List<Segment> sources) {
    var queued = new ArrayList<Queued>();
    var idle = new ArrayList<>(waiting(view.segments(), sources));
    for (var group : List.of(view.segments(), view.tombstones())) {
      for (var rewrite : MergePolicy.all(mergeStats(waiting(group, sources)), thresholds)) {
        queued.add(new Queued(rewrite.reason(), sizes(group, rewrite.segments())));
        idle.removeIf(one -> rewrite.segments().contains(one.segment().number()));
      }
    }
    return new OptimizerReport(
        running == null ? List.of() : List.of(running),
        queued,
        ended(),
        idle.stream().map(MergeHistory::size).toList());
  }

  private static List<SegmentView> waiting(List<SegmentView> views, List<Segment> sources) {
    return views.stream().filter(one -> !sources.contains(one.segment())).toList();
  }

  static List<SegmentSize> sizes(List<SegmentView> views, Collection<Integer> numbers) {
    return views.stream()
        .filter(one -> numbers.contains(one.segment().number()))
        .map(MergeHistory::size)
        .toList();
  }

  private static SegmentSize size(SegmentView view) {
    return new SegmentSize(
        view.segment().number(), view.segment().layout().tombstones() ? 0 : view.live());
  }

  /** Returns the per-segment statistics that the merge planner needs. */
  static List<MergeCandidateStats> mergeStats(List<SegmentView> views) {
    return views.stream().map(MergeHistory::mergeStats).toList();
  }

  private static MergeCandidateStats mergeStats(SegmentView view) {
    var segment = view.segment();
    long unindexed = 0;
    long dropped = 0;
    boolean outdated = segment.needsRebuild();
    boolean hasGraph = false;
    var indexing = view.indexing().of(segment);
    for (var vectors : segment.vectors()) {
      dropped += view.schema().find(vectors.field().number()) == null ? vectors.bytes() : 0;
      outdated |= vectors.isOutdated(indexing);
      outdated |=
          view.payloads().count() > 0
              && vectors.graphs().stream()
                  .anyMatch(graph ->
                      RowsByPayloadValueGrouper.isStale(graph, view.indexes(), view.payloads()));
      unindexed = Math.max(unindexed, vectors.unindexedBytes(indexing));
      hasGraph |= vectors.graph() != null;
    }
    if (hasGraph && unindexed < indexing.indexingBytes()) {
      unindexed = 0; // a small vector beside an indexed one does not make the segment a backlog
    }
    long bytes = segment.bytes();
    // Report no reclaimable bytes while clients still see old versions of updated points. A vacuum
    // must keep those rows, so it would be scheduled again and again.
    long dead = segment.seen().visibleSupersededCount() > 0 ? 0 : segment.deadBytes() + dropped;
    return new MergeCandidateStats(
        segment.number(),
        !segment.isSealed(),
        view.bound(),
        Math.max(0, view.bound() - view.live() - segment.seen().visibleSupersededCount()),
        bytes,
        Math.min(dead, bytes),
        unindexed,
        outdated,
        new MergeCandidateStats.Updates(
            view.payloads().count(),
            Math.max(segment.updates().bytes(), view.payloads().replacedBytes()),
            segment.payloads().file().lengthBytes(),
            segment.updates().lacksMemory()));
  }
}
