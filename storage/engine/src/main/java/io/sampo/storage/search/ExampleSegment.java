package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.ProfileDetail;

/**
 * What a search of one segment's graph by several examples works on.
 *
 * @param ef the search width for each example
 * @param accepted the estimated fraction of the rows that are live and match the filter
 * @param fallback the scan to use if the search reaches too few matching rows
 */
record ExampleSegment(
    SearchedSegment segment,
    GraphIndex graph,
    int ef,
    double accepted,
    RecommendQueryFullScan fallback) {

  /** Adds the best rows of this segment to the hits of all. */
  void offer(TopHits best, TopHits hits) {
    for (int i = 0; i < best.size(); i++) {
      hits.offer(best.score(i), segment.index(), best.row(i));
    }
  }

  void describe(SegmentReport report) {
    report.add("examples_graph", segment).set(ProfileDetail.HNSW_EF, ef);
  }
}
