package io.sampo.storage.vector;

import io.sampo.storage.model.VectorValue.Sparse;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * Recognizes the sparse vectors that releases 0.2.0 and 0.3.0 damaged, by their content alone.
 *
 * <p>After a change of the modifier, those releases stored an edited vector behind the old one. A
 * stored vector is its indices followed by its weights, so the row holds {@code indices weights
 * indices weights ...}, and is read as if its first half were indices. The last part is the value
 * that was written.
 */
public final class SparseDamage {
  /** Real weights are zero or within 2^-40 and 2^40. Most indices, read as floats, are not. */
  private static final int MAX_EXPONENT = 40;

  /** The longest vector to split, which takes quadratic time at worst. */
  private static final int MAX_ENTRIES = 1 << 14;

  private SparseDamage() {}

  /** Returns true if the indices strictly ascend, as those of every stored vector must. */
  public static boolean isOrdered(Sparse vector) {
    var indices = vector.indices();
    for (int i = 1; i < indices.length; i++) {
      if (Integer.compareUnsigned(indices[i - 1], indices[i]) >= 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns true if a stored vector is out of order, or if it splits into several vectors and has a
   * subnormal weight, which is what a small index looks like.
   */
  public static boolean isDamaged(Sparse vector) {
    return !isOrdered(vector) || (hasSubnormalWeight(vector) && !lastParts(vector).isEmpty());
  }

  /** Returns the value that was written last, if only one is possible. */
  public static Optional<Sparse> recover(Sparse damaged) {
    var sizes = lastParts(damaged);
    return sizes.cardinality() == 1
        ? Optional.of(lastPart(damaged, sizes.nextSetBit(0)))
        : Optional.empty();
  }

  /** Returns the last of the concatenated vectors, given its number of entries. */
  public static Sparse lastPart(Sparse damaged, int entries) {
    var words = words(damaged);
    int weights = words.length - entries;
    var values = new float[entries];
    for (int i = 0; i < entries; i++) {
      values[i] = Float.intBitsToFloat(words[weights + i]);
    }
    return new Sparse(Arrays.copyOfRange(words, weights - entries, weights), values);
  }

  private static boolean hasSubnormalWeight(Sparse vector) {
    for (float weight : vector.values()) {
      if (weight > 0 && weight < Float.MIN_NORMAL) {
        return true;
      }
    }
    return false;
  }

  /** Returns the sizes that the last part has in all splits into two or more plausible vectors. */
  private static BitSet lastParts(Sparse vector) {
    int entries = vector.indices().length;
    var sizes = new BitSet();
    if (entries > MAX_ENTRIES) {
      return sizes;
    }
    var words = words(vector);
    var implausibleBefore = new int[words.length + 1];
    for (int i = 0; i < words.length; i++) {
      implausibleBefore[i + 1] = implausibleBefore[i] + (isPlausibleWeight(words[i]) ? 0 : 1);
    }
    var starts = new BitSet();
    for (int start = 0; start >= 0 && start < entries; start = starts.nextSetBit(start + 1)) {
      int at = 2 * start;
      for (int size = 1; start + size <= entries && ascendsTo(words, at, size); size++) {
        if (implausibleBefore[at + size] == implausibleBefore[at + 2 * size]) {
          starts.set(start + size);
          if (start > 0 && start + size == entries) {
            sizes.set(size);
          }
        }
      }
    }
    return sizes;
  }

  /** Returns true if the last of {@code size} indices is above the one before it. */
  private static boolean ascendsTo(int[] words, int at, int size) {
    return size == 1 || Integer.compareUnsigned(words[at + size - 2], words[at + size - 1]) < 0;
  }

  private static boolean isPlausibleWeight(int word) {
    float weight = Float.intBitsToFloat(word);
    return weight == 0 || Math.abs(Math.getExponent(weight)) <= MAX_EXPONENT;
  }

  /** Returns the vector as it is stored. */
  private static int[] words(Sparse vector) {
    int entries = vector.indices().length;
    var words = Arrays.copyOf(vector.indices(), 2 * entries);
    for (int i = 0; i < entries; i++) {
      words[entries + i] = Float.floatToRawIntBits(vector.values()[i]);
    }
    return words;
  }
}
