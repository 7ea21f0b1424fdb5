package io.sampo.extreme;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The random choices that shape one request: which optional fields it has, which list is long and
 * how deep it nests. Generators report the bytes they produce, and the request stops growing when
 * it reaches its size.
 */
final class Draw {
  /** Beyond this depth a generator takes no optional field, which ends every recursion. */
  private static final int MAX_DEPTH = 9;

  private final RandomGenerator random;
  private final Size size;
  private long remainingBytes;
  private int depth;
  private boolean isInLongList;
  private boolean mayNest;

  Draw(long seed, Size size) {
    this.random = new SplittableRandom(seed);
    this.size = size;
    this.remainingBytes = random.nextInt(size.bytes() / 4, size.bytes());
    this.mayNest = oneIn(20);
  }

  RandomGenerator random() {
    return random;
  }

  Size size() {
    return size;
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Picks a variant of a union type. The first variant must not be recursive. */
  <T> T variant(List<T> variants) {
    return depth > MAX_DEPTH ? variants.getFirst() : pick(variants);
  }

  /** Whether to include an optional field that appears in one of so many cases. */
  boolean includes(int cases) {
    return depth <= MAX_DEPTH && oneIn(isInLongList || remainingBytes <= 0 ? 3 * cases : cases);
  }

  void spend(long bytes) {
    remainingBytes -= bytes;
  }

  /** Generates a member of the current object. */
  <T> T member(Supplier<T> generator) {
    depth++;
    try {
      return generator.get();
    } finally {
      depth--;
    }
  }

  /** A list of up to three elements, or one that uses up the remaining bytes. */
  <T> List<T> list(Supplier<T> element) {
    var list = new ArrayList<T>();
    if (takesRest(3)) {
      isInLongList = true;
      while (remainingBytes > 0) {
        spend(2);
        list.add(element.get());
      }
      isInLongList = false;
    } else {
      for (int left = remainingBytes > 0 ? random.nextInt(1, 4) : 1; left > 0; left--) {
        list.add(element.get());
      }
    }
    return list;
  }

  /** The length of a text or sparse vector: short, or long enough to use up the remaining bytes. */
  int length(int elementBytes) {
    int length = takesRest(8) ? 1 + (int) (remainingBytes / elementBytes) : random.nextInt(1, 4);
    spend((long) length * elementBytes);
    return length;
  }

  /** How many extra levels to wrap around a recursive type: none, except once in some requests. */
  int nesting(int max) {
    if (!mayNest || isInLongList || oneIn(2)) {
      return 0;
    }
    mayNest = false;
    return random.nextInt(max / 2, max + 1);
  }

  private boolean takesRest(int cases) {
    return !isInLongList && remainingBytes > 0 && oneIn(size == Size.SMALL ? 4 * cases : cases);
  }
}
