package io.sampo.storage.engine;

import io.sampo.storage.memory.PageCache;
import io.sampo.storage.optimizer.MergePolicy;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.optimizer.MergeThresholds;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.SegmentView;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Plans the <em>consolidation</em> of a shard that is searched but no longer written: a merge of
 * all its segments, so that a search walks one graph and scans nothing. It counts the searches
 * since the last write, and {@link MergePolicy#consolidate} decides whether they have paid for the
 * merge.
 *
 * <p>Nothing depends on a consolidation, so it is left out unless memory and disk space are
 * plentiful. Thread-safe.
 */
final class SegmentConsolidator {
  private final PageCache cache;

  /** The shard's last operation, and its number of searches when that was first seen. */
  private long operation = -1;

  private long earlierSearches;

  SegmentConsolidator(PageCache cache) {
    this.cache = cache;
  }

  /** Returns the merge that searches have paid for, whether or not it fits. Never blocks. */
  synchronized Optional<MergeTask> findPaid(ShardSearcher shard, MergeThresholds thresholds) {
    long searches = countSearches(shard);
    if (shard.operation() != operation || searches < earlierSearches) {
      operation = shard.operation();
      earlierSearches = searches;
    }
    var views = shard.segments();
    if (searches == earlierSearches
        || views.stream().anyMatch(view -> view.segment().cache().hasColdParts())
        || views.stream().noneMatch(view -> keepsGraphs(view, thresholds))) {
      return Optional.empty();
    }
    return MergePolicy.consolidate(
        MergeHistory.mergeStats(views), thresholds, searches - earlierSearches);
  }

  /** Returns the merge if it also fits on the disk. If it does not, the count starts again. */
  Optional<MergeTask> plan(ShardSearcher shard, MergeThresholds thresholds) {
    var paid = findPaid(shard, thresholds);
    if (paid.isEmpty()
        || cache.hasDiskRoom(
            MergePolicy.neededBytes(paid.get(), MergeHistory.mergeStats(shard.segments())))) {
      return paid;
    }
    synchronized (this) {
      earlierSearches = countSearches(shard);
    }
    return Optional.empty();
  }

  /** Every search counts in all segments, so the oldest one has seen the most. */
  private static long countSearches(ShardSearcher shard) {
    long most = 0;
    for (var view : shard.segments()) {
      most = Math.max(most, view.segment().cache().searches());
    }
    return most;
  }

  /** Returns true if a segment has graphs, and enough live vectors to get each of them again. */
  private static boolean keepsGraphs(SegmentView view, MergeThresholds thresholds) {
    var leastBytes =
        IntStream.range(0, view.segment().layout().slots().size())
            .mapToObj(view.segment()::vectors)
            .filter(vectors -> vectors.graph() != null)
            .mapToLong(vectors -> vectors.bytes() / Math.max(1, view.bound()) * view.live())
            .min();
    return leastBytes.isPresent() && leastBytes.getAsLong() >= thresholds.indexingBytes();
  }
}
