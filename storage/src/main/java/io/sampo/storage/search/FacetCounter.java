package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Computes a facet: the number of points per value of an indexed field. Not thread-safe. */
final class FacetCounter {
  private static final int CHECK_EVERY = 1 << 8;

  private final JsonPath key;
  private final Filter filter;
  private final Map<FacetValue, Long> counts = new HashMap<>();
  private int steps;

  FacetCounter(JsonPath key, Filter filter) {
    this.key = key;
    this.filter = filter;
  }

  /** Returns the {@code limit} most frequent values. */
  List<FacetHit> of(List<SegmentView> views, int limit, Deadline deadline, UsageCounter tally) {
    for (var view : views) {
      var rows = matching(view, deadline, tally);
      for (var part : BaseOrDeltaPayloadIndex.forRead(view, key, deadline, tally)) {
        var entries = rows == null ? null : part.entriesOf(rows);
        if (!part.indexes().count(key, entries, (value, count) -> add(value, count, deadline))) {
          throw new RejectedException(noIndex(key));
        }
      }
    }
    return counts.entrySet().stream()
        .map(entry -> new FacetHit(entry.getKey(), entry.getValue()))
        .sorted(FacetHit.ORDER)
        .limit(limit)
        .toList();
  }

  private void add(FacetValue value, long count, Deadline deadline) {
    if (++steps % CHECK_EVERY == 0) {
      deadline.check();
    }
    if (counts.merge(value, count, Long::sum) == count) {
      deadline.memory().grow(ResultHeapSizeEstimator.of(value));
    }
  }

  /**
   * Returns the live rows that match the filter, or {@code null} if all entries of the segment's
   * payload index can be counted without checking their rows.
   */
  private @Nullable RoaringBitmap matching(
      SegmentView view, Deadline deadline, UsageCounter tally) {
    var plan = FilterPlan.of(filter, view, deadline);
    if (plan.matchesAll()
        && view.live() == view.bound()
        && view.payloads().count() == 0
        && view.segment().isSealed()
        && view.bound() == view.segment().rowCount()) {
      return null;
    }
    return new FilterMatchingRows(view, plan, tally).toBitmap(deadline);
  }

  private static Rejection noIndex(JsonPath key) {
    return new Rejection.BadInput(
        "No appropriate index for faceting: `"
            + key
            + "`. Please create one to facet on this field. Check"
            + " https://qdrant.tech/documentation/concepts/indexing/#payload-index to see which"
            + " payload schemas support Match conditions");
  }
}
