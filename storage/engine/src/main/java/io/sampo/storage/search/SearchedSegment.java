package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorFieldStorage;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * One segment of a vector search, with the search's filter compiled for it.
 *
 * @param index the segment's position in the searched list, recorded in hits
 * @param slot the place of the searched vector field in the segment
 */
record SearchedSegment(SegmentView view, int index, int slot, FilterPlan plan) {
  /**
   * The fraction of rows that a filter must select for a sequential scan to be cheaper than random
   * access.
   */
  private static final double SELECTIVE = 0.5;

  int bound() {
    return view.bound();
  }

  int live() {
    return view.live();
  }

  /** Returns a number of rows that the filter's matches, live or deleted, do not exceed. */
  long maxMatches() {
    return plan.estimate().max();
  }

  VectorFieldStorage vectors() {
    return view.segment().vectors(slot);
  }

  boolean hasVector(int row) {
    return view.segment().rows().hasVector(row, slot);
  }

  /** Returns the matching rows, for one thread. */
  FilterMatchingRows matching(UsageCounter tally) {
    return new FilterMatchingRows(view, plan, tally);
  }

  /** Returns the filter's candidates, or {@code null} if a scan of all rows is cheaper. */
  @Nullable RoaringBitmap fewCandidates() {
    var rows = plan.matchesAll() ? null : plan.candidates();
    return rows != null && rows.getLongCardinality() <= SELECTIVE * bound() ? rows : null;
  }
}
