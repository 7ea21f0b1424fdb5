package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.vector.VectorRows;

/**
 * A single-layer proximity graph. Instead of HNSW's upper layers, a search starts at the best of a
 * few hundred entry points, whose codes take about a microsecond to scan.
 *
 * @param entries the entry points in blocks of 32, with codes relative to the centroid
 * @param space the coordinate space of all codes
 * @param copies rows without links because a linked row has the same vector
 */
record Graph(VectorRows rows, Links links, Links entries, CodeSpace space, Copies copies) {

  /** Creates a single-thread search that scores rows by their inline 8-bit codes, if any. */
  Walk newWalk() {
    var own = OwnCodes.of(this);
    return newWalk(own == null ? new ExactComparison(rows) : new CompactComparison(own));
  }

  Walk newWalk(Comparison comparison) {
    return links.areCoded()
        ? new CodeWalk(space, comparison)
        : new PlainWalk(space, comparison, Outlook.of(this));
  }

  /** Creates a single-thread search that scores every visited row by its original vector. */
  Walk newExactWalk() {
    return new PlainWalk(space, new ExactComparison(rows), null);
  }

  int entryBlocks() {
    return (int) (entries.memory().byteSize() / entries.strideBytes());
  }
}
