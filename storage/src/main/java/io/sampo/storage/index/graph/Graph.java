package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.vector.VectorRows;

/**
 * A single-layer proximity graph. Instead of HNSW's upper layers, a search starts at the best of a
 * few hundred entry points, which take about a microsecond to scan.
 *
 * @param entries the entry points in blocks of 32, with their binary-quantized vectors
 * @param space the rotation and centroid used for quantization
 * @param copies rows without links because a linked row has the same vector
 */
record Graph(
    VectorRows rows, Links links, Links entries, CodeSpace space, DuplicateVectors copies) {

  /** Creates a single-thread search that scores by 8-bit quantized vectors, if there are any. */
  GraphWalk newWalk() {
    var own = InlineRowCodes.of(this);
    return newWalk(own == null ? new ExactQueryScorer(rows) : new QuantizedQueryScorer(own));
  }

  GraphWalk newWalk(GraphQueryScorer comparison) {
    return links.areCoded()
        ? new InlineCodeWalk(space, comparison)
        : new PlainWalk(space, comparison, BitPrefilter.of(this));
  }

  /** Creates a single-thread search that scores every visited row by its original vector. */
  GraphWalk newExactWalk() {
    return new PlainWalk(space, new ExactQueryScorer(rows), null);
  }

  int entryBlocks() {
    return (int) (entries.memory().byteSize() / entries.strideBytes());
  }
}
