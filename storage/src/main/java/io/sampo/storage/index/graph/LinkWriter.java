package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedBlock;
import io.sampo.storage.quantization.QuantizationTransform;

/**
 * Writes graph links, each with the neighbor's quantized vector if the graph stores them. Not
 * thread-safe.
 */
final class LinkWriter {
  private final AdjacencyLists links;
  private final BinaryQuantizedBlock codes;

  LinkWriter(AdjacencyLists links, QuantizationTransform space) {
    this.links = links;
    codes = new BinaryQuantizedBlock(space);
  }

  /**
   * Sets neighbor number {@code place} of {@code row} to {@code linked}. If the graph inlines 1-bit
   * neighbor vectors, also quantizes {@code rotated} (the neighbor) relative to {@code middle} (the
   * row).
   */
  void put(int row, int place, int linked, float[] middle, float[] rotated) {
    links.set(row, place, linked);
    if (links.areCoded()) {
      codes.put(
          links.memory(),
          AdjacencyLists.codes(links.block(row, place)),
          place % BinaryQuantizedBlock.BLOCK,
          middle,
          rotated);
    }
  }
}
