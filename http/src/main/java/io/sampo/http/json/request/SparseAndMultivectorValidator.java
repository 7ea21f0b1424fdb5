package io.sampo.http.json.request;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.storage.model.VectorValue;
import java.util.List;

/** Validates multivectors and sparse vectors. */
final class SparseAndMultivectorValidator {

  private SparseAndMultivectorValidator() {}

  /**
   * Validates the rows and flattens them into a multivector.
   *
   * @param maybeSparse true if there are two rows and the first holds only non-negative integers,
   *     so that the client may have meant a sparse vector. Rows of unequal length then get the
   *     error message for sparse vectors.
   */
  static VectorValue.Multi multi(
      List<float[]> rows, boolean maybeSparse, FieldValidationContext at) {
    int dimension = rows.getFirst().length;
    long total = 0;
    for (var row : rows) {
      total += row.length;
    }
    if (maybeSparse && dimension > 0 && rows.getLast().length != dimension) {
      at.member("values").reportCustom("must be the same length as indices");
    } else {
      RequestValidationLimits.multivectorError(rows.size(), row -> rows.get(row).length)
          .ifPresent(error -> at.member("data").report(error));
    }
    var flat = new float[(int) total];
    int end = 0;
    for (var row : rows) {
      System.arraycopy(row, 0, flat, end, row.length);
      end += row.length;
    }
    return new VectorValue.Multi(flat, dimension);
  }

  /**
   * Validates a sparse vector: its indices must be unique, and their count must equal the value
   * count {@code values}. Validation errors go to {@code at}.
   */
  static void sparse(int[] indices, int values, FieldValidationContext at) {
    if (indices.length != values) {
      at.member("values").reportCustom("must be the same length as indices");
    }
    if (RequestValidationLimits.hasDuplicates(indices)) {
      at.member("indices").reportCustom("must be unique");
    }
  }
}
