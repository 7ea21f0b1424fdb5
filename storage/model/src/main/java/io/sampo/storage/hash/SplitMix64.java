package io.sampo.storage.hash;

/** The finalizer of SplitMix64 (Steele, Lea, Flood 2014). Stored data depends on its values. */
public final class SplitMix64 {
  private SplitMix64() {}

  /** Scrambles the bits of a value. */
  public static long mix(long value) {
    long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }
}
