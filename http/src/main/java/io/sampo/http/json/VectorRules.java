package io.sampo.http.json;

import io.sampo.storage.model.VectorValue;
import java.util.Arrays;
import java.util.List;

/** Validates multivectors and sparse vectors. */
final class VectorRules {
  /** Limit on the total number of components in a multivector. */
  private static final int MAX_MULTI_SIZE = 1 << 20;

  private VectorRules() {}

  /**
   * Validates the rows and flattens them into a multivector.
   *
   * @param maybeSparse true if there are two rows and the first holds only non-negative integers,
   *     so that the client may have meant a sparse vector. Rows of unequal length then get the
   *     error message for sparse vectors.
   */
  static VectorValue.Multi multi(List<float[]> rows, boolean maybeSparse, At at) {
    int dimension = rows.getFirst().length;
    long total = 0;
    for (var row : rows) {
      total += row.length;
    }
    boolean empty = rows.stream().anyMatch(row -> row.length == 0);
    var other = rows.stream().filter(row -> row.length != dimension).findFirst();
    if (maybeSparse && other.isPresent() && dimension > 0) {
      at.member("values").reportCustom("must be the same length as indices");
    } else if (empty) {
      at.member("data").report("all vectors must be non-empty");
    } else if (other.isPresent()) {
      at.member("data")
          .report(
              "all vectors must have the same dimension, found vector with dimension "
                  + other.get().length);
    } else if (total >= MAX_MULTI_SIZE) {
      at.member("data")
          .report(
              "Total size of all vectors (%d) must be less than %d"
                  .formatted(total, MAX_MULTI_SIZE));
    }
    var flat = new float[(int) total];
    int end = 0;
    for (var row : rows) {
      System.arraycopy(row, 0, flat, end, row.length);
      end += row.length;
    }
    return new VectorValue.Multi(flat, dimension);
  }

  /** Validates a sparse vector. Its indices are unsigned. */
  static void sparse(int[] indices, int values, At at) {
    if (indices.length != values) {
      at.member("values").reportCustom("must be the same length as indices");
    }
    var sorted = indices.clone();
    Arrays.sort(sorted);
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i] == sorted[i - 1]) {
        at.member("indices").reportCustom("must be unique");
        return;
      }
    }
  }
}
