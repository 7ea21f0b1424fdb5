package io.sampo.http;

import java.util.Arrays;

/**
 * Builds the prefix codes of deflate (RFC 1951 §3.2.2). A code is an array with an <i>entry</i> per
 * symbol: its length in the lowest byte, and above that its bits, the first one lowest.
 */
final class HuffmanCode {
  private HuffmanCode() {}

  static int length(int entry) {
    return entry & 0xFF;
  }

  static long bits(int entry) {
    return Integer.toUnsignedLong(entry >>> Byte.SIZE);
  }

  /** Returns a code for the symbols that occur. Decoders need two, so 0 and 1 are always in it. */
  static int[] of(int[] counts, int maxBits) {
    var leaves = new long[counts.length];
    int used = 0;
    for (int symbol = 0; symbol < counts.length; symbol++) {
      if (counts[symbol] > 0 || symbol < 2) {
        leaves[used++] = (long) counts[symbol] << Integer.SIZE | symbol;
      }
    }
    Arrays.sort(leaves, 0, used);
    var depths = depths(leaves, used, 1);
    for (int minCount = 4; depths[0] > maxBits; minCount *= 2) {
      depths = depths(leaves, used, minCount);
    }
    for (int leaf = 0; leaf < used; leaf++) {
      leaves[leaf] = (long) depths[leaf] << Integer.SIZE | (int) leaves[leaf];
    }
    Arrays.sort(leaves, 0, used); // codes count up from the highest bit, by length and symbol
    var code = new int[counts.length];
    for (int leaf = 0, next = 0; leaf < used; leaf++) {
      int length = (int) (leaves[leaf] >>> Integer.SIZE);
      code[(int) leaves[leaf]] = Integer.reverse(next) << Byte.SIZE | length;
      next += 1 << (Integer.SIZE - length);
    }
    return code;
  }

  /**
   * Returns the depths in Huffman's tree, of which the first is the greatest. Inner nodes arise in
   * the order of their weights, so the lightest node is the next leaf or the next inner one.
   *
   * @param minCount flattens the tree, because rarer symbols count as this frequent
   */
  private static int[] depths(long[] sortedLeaves, int used, int minCount) {
    var weights = new int[2 * used - 1];
    var parents = new int[weights.length];
    for (int leaf = 0; leaf < used; leaf++) {
      weights[leaf] = Math.max(minCount, (int) (sortedLeaves[leaf] >>> Integer.SIZE));
    }
    for (int node = used, leaf = 0, inner = used; node < weights.length; node++) {
      for (int side = 0; side < 2; side++) {
        boolean isLeaf = leaf < used && (inner == node || weights[leaf] <= weights[inner]);
        int child = isLeaf ? leaf++ : inner++;
        parents[child] = node;
        weights[node] += weights[child];
      }
    }
    var depths = new int[weights.length];
    for (int node = depths.length - 2; node >= 0; node--) {
      depths[node] = depths[parents[node]] + 1;
    }
    return depths;
  }
}
