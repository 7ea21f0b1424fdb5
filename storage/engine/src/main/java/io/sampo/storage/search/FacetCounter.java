package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.field.FacetCursor;
import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.TopFacets;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Computes a facet: the number of points per value of an indexed field. It merges the segments'
 * indexes in value order, so its memory does not grow with the number of values. Not thread-safe.
 */
final class FacetCounter {
  private static final int CHECK_EVERY = 1 << 8;

  /** A cursor and its current value. */
  private record Head(FacetHit hit, FacetCursor rest) {}

  private final ShardReadRequest.Facet facet;
  private final Deadline deadline;
  private final UsageCounter tally;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>((a, b) -> a.hit.value().compareTo(b.hit.value()));
  private int steps;

  FacetCounter(ShardReadRequest.Facet facet, Deadline deadline, UsageCounter tally) {
    this.facet = facet;
    this.deadline = deadline;
    this.tally = tally;
  }

  List<FacetHit> count(List<SegmentView> views) {
    for (var view : views) {
      var rows = matching(view);
      for (var part : BaseOrDeltaPayloadIndex.forRead(view, facet.key(), deadline, tally)) {
        advance(open(part, rows));
      }
    }
    return facet.page() == null ? collectTop() : collectPage(facet.page().size());
  }

  private List<FacetHit> collectTop() {
    var top = new TopFacets(facet.limit(), deadline.memory());
    while (!heads.isEmpty()) {
      top.offer(next());
    }
    return top.toList();
  }

  private List<FacetHit> collectPage(int size) {
    var hits = new ArrayList<FacetHit>();
    var tracker = new AllocationTracker(deadline.memory());
    while (!heads.isEmpty() && hits.size() < size) {
      hits.add(next());
      tracker.charge(ResultHeapSizeEstimator.of(hits.getLast().value()));
    }
    return hits;
  }

  private FacetCursor open(BaseOrDeltaPayloadIndex part, @Nullable RoaringBitmap rows) {
    var key = facet.key();
    var after = facet.page() == null ? null : facet.page().after();
    var cursor =
        rows != null && isNarrow(part, rows)
            ? SubsetIndex.of(part, key, rows, deadline, tally).indexes().facets(key, null, after)
            : part.indexes().facets(key, rows == null ? null : part.entriesOf(rows), after);
    if (cursor == null) {
      throw noIndex(key);
    }
    return cursor;
  }

  private boolean isNarrow(BaseOrDeltaPayloadIndex part, RoaringBitmap rows) {
    return rows.getLongCardinality() * SubsetIndex.VISITS_PER_ROW
        < Math.min(part.bound(), part.indexes().facetEntries(facet.key()));
  }

  /** Returns the lowest remaining value, with its count in all segments. */
  private FacetHit next() {
    if (++steps % CHECK_EVERY == 0) {
      deadline.check();
    }
    var value = heads.element().hit.value();
    long count = 0;
    while (!heads.isEmpty() && heads.element().hit.value().equals(value)) {
      var head = heads.remove();
      count += head.hit.count();
      advance(head.rest);
    }
    return new FacetHit(value, count);
  }

  private void advance(FacetCursor cursor) {
    var hit = cursor.next();
    if (hit != null) {
      heads.add(new Head(hit, cursor));
    }
  }

  /**
   * Returns the live rows that match the filter, or {@code null} if all entries of the segment's
   * payload index can be counted without checking their rows.
   */
  private @Nullable RoaringBitmap matching(SegmentView view) {
    var plan = FilterPlan.of(facet.filter(), view, deadline);
    if (plan.matchesAll()
        && view.live() == view.bound()
        && view.payloads().count() == 0
        && view.segment().isSealed()
        && view.bound() == view.segment().rowCount()) {
      return null;
    }
    return new FilterMatchingRows(view, plan, tally).toBitmap(deadline);
  }

  private static RejectedException noIndex(JsonPath key) {
    return RejectedException.badInput(
        "No appropriate index for faceting: `"
            + key
            + "`. Please create one to facet on this field. Check"
            + " https://qdrant.tech/documentation/concepts/indexing/#payload-index to see which"
            + " payload schemas support Match conditions");
  }
}
