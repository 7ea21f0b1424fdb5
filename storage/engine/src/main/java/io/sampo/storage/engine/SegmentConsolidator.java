package io.sampo.storage.engine;

import io.sampo.storage.memory.PageCache;
import io.sampo.storage.optimizer.MergePolicy;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.optimizer.MergeThresholds;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.SegmentView;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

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
        || views.stream().anyMatch(SegmentConsolidator::isCoarselyQuantized)
        || !keepsGraphs(views, thresholds)) {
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

  /**
   * Returns true if a vector is quantized to fewer than 8 bits. Searches rank indexed points by
   * their quantized vectors, so indexing the remaining points would lower the recall.
   */
  private static boolean isCoarselyQuantized(SegmentView view) {
    return view.segment().layout().slots().stream()
        .map(view.indexing()::graph)
        .anyMatch(graph -> graph != null && graph.bits() > 0 && graph.bits() < Byte.SIZE);
  }

  /** Returns true if the shard has graphs, and enough live vectors to get each of them again. */
  private static boolean keepsGraphs(List<SegmentView> views, MergeThresholds thresholds) {
    var liveBytes = new HashMap<Integer, Long>();
    var indexed = new HashSet<Integer>();
    for (var view : views) {
      for (var vectors : view.segment().vectors()) {
        int field = vectors.field().number();
        liveBytes.merge(
            field, vectors.bytes() * view.live() / Math.max(1, view.bound()), Long::sum);
        if (vectors.graph() != null) {
          indexed.add(field);
        }
      }
    }
    liveBytes.keySet().retainAll(indexed);
    return !indexed.isEmpty() && Collections.min(liveBytes.values()) >= thresholds.indexingBytes();
  }
}
