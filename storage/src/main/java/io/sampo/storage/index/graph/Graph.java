package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.vector.VectorRows;

/**
 * Rows, and for each the near ones in different directions. There are no upper layers as in HNSW: a
 * walk begins at the best of some hundred rows spread over all, whose codes take a microsecond to
 * look through.
 *
 * @param entries a record for every 32 of these, with codes relative to the middle
 * @param space of all codes
 * @param copies rows that are not linked because a linked row has the same vector
 */
record Graph(VectorRows rows, Links links, Links entries, CodeSpace space, Copies copies) {

  /** For one thread; compares rows by their own codes where they have some. */
  Walk newWalk() {
    var own = OwnCodes.of(this);
    return newWalk(own == null ? new ExactComparison(rows) : new CompactComparison(own));
  }

  Walk newWalk(Comparison comparison) {
    return links.areCoded()
        ? new CodeWalk(space, comparison)
        : new PlainWalk(space, comparison, Outlook.of(this));
  }

  /** For one thread; compares the vector of every row that it meets. */
  Walk newExactWalk() {
    return new PlainWalk(space, new ExactComparison(rows), null);
  }

  int entryBlocks() {
    return (int) (entries.memory().byteSize() / entries.strideBytes());
  }
}
