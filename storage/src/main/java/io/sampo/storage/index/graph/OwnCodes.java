package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.vector.VectorRows;
import org.jspecify.annotations.Nullable;

/**
 * Codes of rows themselves, each behind the links of its row. Where links have codes, it takes
 * eight bits a dimension and is compared instead of the vector: a walk has one place in memory to
 * go to for each row, and not two. Elsewhere it takes one bit, for {@link Outlook}.
 */
final class OwnCodes {
  private static final int CACHE_LINE = 64;
  private static final int FEW_LINES = 4;

  private OwnCodes() {}

  private static int bits(boolean areLinksCoded) {
    return areLinksCoded ? Byte.SIZE : 1;
  }

  /**
   * Room that one takes; 0 where vectors are so short that they are as soon compared.
   *
   * @param size of rotated vectors
   */
  static long bytes(VectorRows rows, int size, boolean areLinksCoded) {
    if (!CompactRows.supports(rows.distance())
        || (!areLinksCoded && rows.strideBytes() < FEW_LINES * CACHE_LINE)) {
      return 0;
    }
    long bytes = CompactRows.strideBytes(size, bits(areLinksCoded));
    return (bytes + CACHE_LINE - 1) / CACHE_LINE * CACHE_LINE;
  }

  /** Those that say as much as the vectors; {@code null} if a graph has none. */
  static @Nullable CompactRows of(Graph graph) {
    return graph.links().areCoded() ? all(graph) : null;
  }

  /** Those of one bit or of eight; {@code null} if a graph has none. */
  static @Nullable CompactRows all(Graph graph) {
    var links = graph.links();
    return links.ownBytes() == 0
        ? null
        : new CompactRows(
            links.memory(),
            links.linkBytes(),
            links.strideBytes(),
            graph.space(),
            bits(links.areCoded()));
  }
}
