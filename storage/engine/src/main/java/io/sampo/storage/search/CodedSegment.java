package io.sampo.storage.search;

import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.segment.scoring.SearchCostModel;
import io.sampo.storage.vector.DenseVectors;

/**
 * What a scan of one segment's 1-bit codes works on.
 *
 * @param blocks number of 32-row blocks that may match
 * @param errors error margin in standard errors: 5 misses one row in three million, 2.5 one in 160
 */
record CodedSegment(
    NearestQuery query,
    SearchedSegment segment,
    DenseVectors store,
    BinaryQuantizedVectorTable table,
    long blocks,
    float errors) {

  CodedSegment withErrors(float margin) {
    return new CodedSegment(query, segment, store, table, blocks, margin);
  }

  /** Estimates the cost of a scan, without that of testing the filter. */
  long scanNanos() {
    return SearchCostModel.codes(blocks, store.scoringCostBytes(), query.search().limit());
  }
}
