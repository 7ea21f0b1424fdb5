package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.VectorRows;
import org.jspecify.annotations.Nullable;

/**
 * Locates the quantized copy of each row's vector. The graph file stores the copy right after the
 * row's neighbor list, so that a search reads both together. If the list also holds the neighbors'
 * 1-bit vectors, the copy has 8 bits per dimension and is used for scoring. Otherwise the copy has
 * 1 bit per dimension and is used by {@link BinaryQuantizedPrefilter}.
 */
final class InlineQuantizedVectors {
  private static final int CACHE_LINE = 64;
  private static final int FEW_LINES = 4;

  private InlineQuantizedVectors() {}

  static int bits(boolean areLinksCoded) {
    return areLinksCoded ? Byte.SIZE : 1;
  }

  /**
   * Returns the size in bytes of the quantized vector that follows each row's neighbor list.
   * Returns 0 if storing one would not speed up searches.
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

  /** Returns the 8-bit quantized vectors stored with the links, or {@code null}. */
  static @Nullable QuantizedRows of(Graph graph) {
    return graph.links().areCoded() ? all(graph) : null;
  }

  /** Returns the 1-bit or 8-bit quantized vectors stored with the links, or {@code null}. */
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
