package io.sampo.storage.index.sparse;

/** The hash function for sparse dimension indices. */
final class SparseDimensionHash {
  /** 2³² divided by the golden ratio (Knuth, The Art of Computer Programming 3, §6.4). */
  private static final int MULTIPLIER = 0x9E3779B9;

  private SparseDimensionHash() {}

  static int spread(int index) {
    int product = index * MULTIPLIER;
    return product ^ product >>> 16;
  }
}
