package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.VectorRows;
import org.jspecify.annotations.Nullable;

/**
 * A single-layer proximity graph. Instead of HNSW's upper layers, a search starts at the best of a
 * few hundred entry points, which take about a microsecond to scan.
 *
 * @param entries the entry points in blocks of 32, with their binary-quantized vectors
 * @param space the rotation and centroid used for quantization
 * @param copies rows without links because a linked row has the same vector
 * @param codes 4-bit vectors with error bounds, or {@code null}
 */
record Graph(
    VectorRows rows,
    AdjacencyLists links,
    AdjacencyLists entries,
    PreQuantizationVectorTransform space,
    DuplicateVectorMap copies,
    @Nullable QuantizedRows codes) {

  /** Creates a single-thread search that scores by quantized vectors, if there are any. */
  GraphTraversal newWalk() {
    var own = InlineQuantizedVectors.of(this);
    if (own != null) {
      return newWalk(new QuantizedQueryScorer(own));
    }
    return codes == null || links.areCoded()
        ? newWalk(new ExactQueryScorer(rows))
        : new StandardGraphSearch(space, new QuantizedQueryScorer(codes), null);
  }

  GraphTraversal newWalk(GraphQueryScorer comparison) {
    return links.areCoded()
        ? new InlineStorageGraphSearch(space, comparison)
        : new StandardGraphSearch(space, comparison, BinaryQuantizedPrefilter.of(this));
  }

  /** Creates a single-thread search that scores every visited row by its original vector. */
  GraphTraversal newExactWalk() {
    return new StandardGraphSearch(space, new ExactQueryScorer(rows), null);
  }
}
