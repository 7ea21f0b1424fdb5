package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.VectorRows;
import org.jspecify.annotations.Nullable;

/**
 * Locates each row's own code, stored after its links. With inline link codes it has 8 bits per
 * dimension and replaces the vector, so a visit reads one memory region instead of two. Otherwise
 * it has 1 bit, for {@link BitPrefilter}.
 */
final class InlineRowCodes {
  private static final int CACHE_LINE = 64;
  private static final int FEW_LINES = 4;

  private InlineRowCodes() {}

  private static int bits(boolean areLinksCoded) {
    return areLinksCoded ? Byte.SIZE : 1;
  }

  /**
   * Returns the size of one code, or 0 if the vectors are so short that codes would not help.
   *
   * @param size dimension of rotated vectors
   */
  static long bytes(VectorRows rows, int size, boolean areLinksCoded) {
    if (!QuantizedRows.supports(rows.distance())
        || (!areLinksCoded && rows.strideBytes() < FEW_LINES * CACHE_LINE)) {
      return 0;
    }
    long bytes = QuantizedRows.strideBytes(size, bits(areLinksCoded));
    return (bytes + CACHE_LINE - 1) / CACHE_LINE * CACHE_LINE;
  }

  /** Returns the graph's 8-bit codes, or {@code null} if it has none. */
  static @Nullable QuantizedRows of(Graph graph) {
    return graph.links().areCoded() ? all(graph) : null;
  }

  /** Returns the graph's 1-bit or 8-bit codes, or {@code null} if it has none. */
  static @Nullable QuantizedRows all(Graph graph) {
    var links = graph.links();
    return links.ownBytes() == 0
        ? null
        : new QuantizedRows(
            links.memory(),
            links.linkBytes(),
            links.strideBytes(),
            graph.space(),
            bits(links.areCoded()));
  }
}
