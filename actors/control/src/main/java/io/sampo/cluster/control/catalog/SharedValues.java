package io.sampo.cluster.control.catalog;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiPredicate;

/**
 * Replaces an immutable value with an equal one that was seen recently, so that thousands of alike
 * collections keep one copy. It is bounded, and forgets a value when another takes its slot.
 * Thread-safe.
 */
final class SharedValues<T> {
  private static final int SLOTS = 64;

  private final AtomicReferenceArray<T> recent = new AtomicReferenceArray<>(SLOTS);
  private final BiPredicate<T, T> isSame;

  SharedValues() {
    this(Object::equals);
  }

  /** Creates a set that shares only values for which {@code isSame} holds. */
  SharedValues(BiPredicate<T, T> isSame) {
    this.isSame = isSame;
  }

  T share(T value) {
    int slot = Math.floorMod(value.hashCode(), SLOTS);
    var known = recent.get(slot);
    if (known != null && isSame.test(known, value)) {
      return known;
    }
    recent.set(slot, value);
    return value;
  }
}
