package io.sampo.storage.salvage;

import io.sampo.storage.hash.Crc32c;

/** Corrects one flipped bit by a CRC32C, in which the flip of each bit makes another difference. */
final class BitFlips {
  /**
   * The most bytes to correct without another check. Other damage to this many looks like a flipped
   * bit once in 32,768 cases, and damage to a sector once in a million.
   */
  static final int MAX_BYTES = 16 << 10;

  /** The Castagnoli polynomial, with its bits reversed as the register holds them. */
  private static final int POLYNOMIAL = 0x82F63B78;

  private BitFlips() {}

  /**
   * Returns true if the bytes match their checksum, apart from at most one bit in either. Corrects
   * that bit in place.
   */
  static boolean correct(byte[] bytes, int expected) {
    int difference = Crc32c.of(bytes) ^ expected;
    if (Integer.bitCount(difference) <= 1) {
      return true;
    }
    int effect = POLYNOMIAL; // that of the last bit
    for (long bit = (long) bytes.length * Byte.SIZE - 1; bit >= 0; bit--) {
      if (effect == difference) {
        bytes[(int) (bit / Byte.SIZE)] ^= (byte) (1 << (bit % Byte.SIZE));
        return true;
      }
      effect = (effect >>> 1) ^ ((effect & 1) == 0 ? 0 : POLYNOMIAL);
    }
    return false;
  }
}
