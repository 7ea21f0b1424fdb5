package io.sampo.cluster.api.validation;

import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.VectorParams;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** Qdrant's limits, defaults and validation messages, shared by REST, gRPC and snapshot restore. */
public final class RequestValidationLimits {
  public static final int DEFAULT_LIMIT = 10;
  public static final int DEFAULT_GROUP_SIZE = 3;
  public static final int DEFAULT_MATRIX_SAMPLE = 10;
  public static final int DEFAULT_MATRIX_LIMIT = 3;
  public static final int MIN_MATRIX_SAMPLE = 2;

  /**
   * The minimum number of points in a polygon ring: a triangle, plus its first point repeated to
   * close the ring.
   */
  public static final int MIN_RING_POINTS = 4;

  public static final ValidationRule<Double> FRACTION = ValidationRule.within(0.0, 1.0);
  public static final ValidationRule<Long> PERCENT = ValidationRule.within(1L, 100L);
  public static final ValidationRule<Long> VECTOR_SIZE =
      ValidationRule.within(1L, VectorParams.MAX_SIZE);

  public static final ValidationRule<Double> OVERSAMPLING = ValidationRule.atLeast(1.0);
  public static final ValidationRule<Long> MMR_CANDIDATES = ValidationRule.atMost(16_384L);
  public static final ValidationRule<Long> MIN_SHOULD_COUNT =
      ValidationRule.not(0L, "min_count must be greater than 0");
  public static final ValidationRule<Memory> PAYLOAD_MEMORY = notPinned("payload storage");
  public static final ValidationRule<Memory> DENSE_VECTOR_MEMORY =
      notPinned("dense vector storage");
  public static final ValidationRule<Datatype> SPARSE_DATATYPE =
      (violations, path, type) -> {
        if (type.name().startsWith("TURBO")) {
          var name = type.name().toLowerCase(Locale.ROOT);
          violations.add(path, "sparse vectors do not support the `" + name + "` datatype");
        }
      };

  public static final String NO_POINTS_TO_UPDATE = "must specify points to update";
  public static final String NO_VECTORS_TO_DELETE = "must specify vector names to delete";
  public static final String NO_FEEDBACK = "feedback elements must be non-empty";

  /**
   * The validation message for a request that combines exact search with a parameter for
   * approximate search.
   */
  public static final String NOT_WITH_EXACT = "cannot be used together with `exact`";

  public static final String NO_FIELD_CONDITION = "At least one field condition must be specified";
  public static final String NO_LOOKUP_OR_RANGE =
      "the 'lookup' and 'range' capabilities can't be both disabled";
  public static final String SLICE_OUT_OF_RANGE =
      "Slice index must be less than the total number of slices";

  /** The exclusive limit on the total number of components in a multivector. */
  private static final int MAX_MULTIVECTOR_SIZE = 1 << 20;

  private RequestValidationLimits() {}

  /**
   * Validates a multivector that has at least one row. Returns an error if a row is empty, the rows
   * differ in length, or the total size is too large.
   */
  public static Optional<String> multivectorError(int rows, IntUnaryOperator rowLength) {
    int dimension = rowLength.applyAsInt(0);
    int other = dimension;
    for (int row = 0; row < rows; row++) {
      int length = rowLength.applyAsInt(row);
      if (length == 0) {
        return Optional.of("all vectors must be non-empty");
      }
      other = other == dimension ? length : other;
    }
    if (other != dimension) {
      return Optional.of(
          "all vectors must have the same dimension, found vector with dimension " + other);
    }
    long total = (long) rows * dimension;
    return total < MAX_MULTIVECTOR_SIZE
        ? Optional.empty()
        : Optional.of(
            "Total size of all vectors (%d) must be less than %d"
                .formatted(total, MAX_MULTIVECTOR_SIZE));
  }

  /** Returns true if a sparse vector has the same index twice. */
  public static boolean hasDuplicates(int[] indices) {
    var sorted = indices.clone();
    Arrays.sort(sorted);
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i] == sorted[i - 1]) {
        return true;
      }
    }
    return false;
  }

  private static ValidationRule<Memory> notPinned(String component) {
    return ValidationRule.not(
        Memory.PINNED, "`pinned` memory placement is not supported for " + component);
  }

  /**
   * Returns an error if one of a field condition's clauses would decide alone. The others combine
   * as in Qdrant: a value must satisfy one of them.
   */
  public static Optional<String> ignoredClause(List<String> clauses) {
    return clauses.size() > 1
            && Stream.of("values_count", "is_empty", "is_null").anyMatch(clauses::contains)
        ? Optional.of(conflict(clauses))
        : Optional.empty();
  }

  /** Returns the error of a condition with several members, of which only one could apply. */
  public static String conflict(List<String> members) {
    return "one condition cannot have `" + String.join("` and `", members) + "`; give each its own";
  }
}
