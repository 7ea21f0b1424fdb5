package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.segment.SegmentView;

/**
 * What a search of one segment's graph by several examples works on.
 *
 * @param segment index of the segment in the searched list, recorded in hits
 * @param ef the search width for each example
 * @param accepted the estimated fraction of the rows that are live and match the filter
 * @param fallback the scan to use if the search reaches too few matching rows
 */
record ExampleSegment(
    SegmentView view,
    int segment,
    int slot,
    FilterPlan plan,
    GraphIndex graph,
    int ef,
    double accepted,
    RecommendQueryFullScan fallback) {

  /** Adds the best rows of this segment to the hits of all. */
  void offer(TopHits best, TopHits hits) {
    for (int i = 0; i < best.size(); i++) {
      hits.offer(best.score(i), segment, best.row(i));
    }
  }

  void describe(SegmentReport report) {
    report.add("examples_graph", segment, plan).set(ProfileDetail.HNSW_EF, ef);
  }
}
