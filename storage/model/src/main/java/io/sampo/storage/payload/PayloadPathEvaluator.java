package io.sampo.storage.payload;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.JsonPath.Step;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values at a path in a CBOR object. Keys descend only into objects, and {@code [i]} and
 * {@code []} only into arrays. Immutable.
 */
public final class PayloadPathEvaluator {

  public enum Outcome {
    /** There is no value at the path. */
    NOTHING,
    /** Values exist, and the visitor saw all of them without stopping. */
    SEEN,
    /** The visitor stopped the traversal. */
    STOPPED
  }

  /** The UTF-8 key of each step, or {@code null} for an array step. */
  private final byte[] @Nullable [] keys;

  /** The array index of each step, or -1 for all elements. */
  private final int[] indexes;

  public PayloadPathEvaluator(JsonPath path) {
    int steps = path.steps().size();
    keys = new byte[steps][];
    indexes = new int[steps];
    for (int i = 0; i < steps; i++) {
      switch (path.steps().get(i)) {
        case Step.Key(var name) -> keys[i] = name.getBytes(StandardCharsets.UTF_8);
        case Step.Index(var index) -> indexes[i] = index;
        case Step.Each _ -> indexes[i] = -1;
      }
    }
  }

  /**
   * Visits, in order, the values at the path within the value at offset {@code at}, until the
   * visitor returns true.
   */
  public Outcome visit(byte[] bytes, int at, CborPredicate visitor) {
    return visit(bytes, at, 0, visitor);
  }

  /**
   * Returns the offset of the value at this reader's path in the CBOR value at offset {@code at},
   * or -1 if there is none. A path with {@code []} always gives -1.
   */
  public int first(byte[] bytes, int at) {
    for (int step = 0; step < keys.length && at >= 0; step++) {
      at = descend(bytes, at, step);
    }
    return at;
  }

  private Outcome visit(byte[] bytes, int at, int step, CborPredicate visitor) {
    while (step < keys.length) {
      if (keys[step] == null && indexes[step] < 0) {
        return Cbor.isArray(bytes, at) ? each(bytes, at, step + 1, visitor) : Outcome.NOTHING;
      }
      at = descend(bytes, at, step++);
      if (at < 0) {
        return Outcome.NOTHING;
      }
    }
    return visitor.test(bytes, at) ? Outcome.STOPPED : Outcome.SEEN;
  }

  /**
   * Applies one step of the path to the CBOR value at offset {@code at}. Returns the offset of the
   * selected child, or -1 if there is none.
   */
  private int descend(byte[] bytes, int at, int step) {
    byte[] key = keys[step];
    if (key != null) {
      return Cbor.isMap(bytes, at) ? member(bytes, at, key) : -1;
    }
    return Cbor.isArray(bytes, at) ? element(bytes, at, indexes[step]) : -1;
  }

  private Outcome each(byte[] bytes, int array, int step, CborPredicate visitor) {
    var outcome = Outcome.NOTHING;
    int count = Cbor.count(bytes, array);
    int at = Cbor.content(bytes, array);
    for (int i = 0; i < count; i++) {
      var inside = visit(bytes, at, step, visitor);
      if (inside == Outcome.STOPPED) {
        return inside;
      }
      if (inside == Outcome.SEEN) {
        outcome = inside;
      }
      at = Cbor.skip(bytes, at);
    }
    return outcome;
  }

  /** Returns the offset of {@code key}'s value in the map at offset {@code map}; -1 if absent. */
  private static int member(byte[] bytes, int map, byte[] key) {
    int count = Cbor.count(bytes, map);
    int at = Cbor.content(bytes, map);
    for (int i = 0; i < count; i++) {
      int start = Cbor.content(bytes, at);
      int end = start + Cbor.count(bytes, at);
      if (end - start == key.length && Arrays.equals(bytes, start, end, key, 0, key.length)) {
        return end;
      }
      at = Cbor.skip(bytes, end);
    }
    return -1;
  }

  private static int element(byte[] bytes, int array, int index) {
    if (index < 0 || index >= Cbor.count(bytes, array)) {
      return -1;
    }
    int at = Cbor.content(bytes, array);
    for (int i = 0; i < index; i++) {
      at = Cbor.skip(bytes, at);
    }
    return at;
  }
}
