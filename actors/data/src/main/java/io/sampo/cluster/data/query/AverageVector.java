package io.sampo.cluster.data.query;

import io.sampo.storage.model.VectorValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Computes the query vector of the {@code average_vector} recommend strategy: the mean of the
 * positive examples, moved away from the mean of the negative ones. All examples must have the same
 * type and dimension.
 */
final class AverageVector {
  private AverageVector() {}

  /**
   * Returns the query vector 2 · mean(positive) − mean(negative). Without negative examples,
   * returns mean(positive). The result is not normalized.
   */
  static VectorValue of(List<VectorValue> positive, List<VectorValue> negative) {
    if (Stream.concat(positive.stream(), negative.stream())
        .anyMatch(VectorValue.Multi.class::isInstance)) {
      return rows(positive, negative);
    }
    return positive.getFirst() instanceof VectorValue.Dense
        ? dense(positive, negative)
        : sparse(positive, negative);
  }

  /**
   * Returns the weight of one example in the weighted sum that forms the query vector. That sum
   * equals 2 · mean(positive) − mean(negative), or mean(positive) if there are no negative
   * examples.
   */
  private static float weight(List<?> list, boolean isPositive, boolean isAlone) {
    return (isPositive ? isAlone ? 1f : 2f : -1f) / list.size();
  }

  private static VectorValue dense(List<VectorValue> positive, List<VectorValue> negative) {
    var sum = new float[((VectorValue.Dense) positive.getFirst()).values().length];
    add(sum, positive, weight(positive, true, negative.isEmpty()));
    add(sum, negative, weight(negative, false, false));
    return new VectorValue.Dense(sum);
  }

  private static void add(float[] sum, List<VectorValue> vectors, float weight) {
    for (var vector : vectors) {
      var values = ((VectorValue.Dense) vector).values();
      for (int i = 0; i < sum.length; i++) {
        sum[i] += weight * values[i];
      }
    }
  }

  private static VectorValue sparse(List<VectorValue> positive, List<VectorValue> negative) {
    var sum = new TreeMap<Integer, Float>(Integer::compareUnsigned);
    add(sum, positive, weight(positive, true, negative.isEmpty()));
    add(sum, negative, weight(negative, false, false));
    var indices = new int[sum.size()];
    var values = new float[sum.size()];
    int at = 0;
    for (var entry : sum.entrySet()) {
      indices[at] = entry.getKey();
      values[at++] = entry.getValue();
    }
    return new VectorValue.Sparse(indices, values);
  }

  private static void add(Map<Integer, Float> sum, List<VectorValue> vectors, float weight) {
    for (var vector : vectors) {
      var sparse = (VectorValue.Sparse) vector;
      for (int i = 0; i < sparse.indices().length; i++) {
        sum.merge(sparse.indices()[i], weight * sparse.values()[i], Float::sum);
      }
    }
  }

  /**
   * Combines multivector examples by concatenating their rows, because multivectors cannot be
   * averaged. The rows of negative examples are negated.
   */
  private static VectorValue rows(List<VectorValue> positive, List<VectorValue> negative) {
    var parts = new ArrayList<float[]>();
    positive.forEach(matrix -> parts.add(matrix(matrix).flat()));
    for (var matrix : negative) {
      var turned = matrix(matrix).flat().clone();
      for (int i = 0; i < turned.length; i++) {
        turned[i] = -turned[i];
      }
      parts.add(turned);
    }
    var flat = new float[parts.stream().mapToInt(part -> part.length).sum()];
    int at = 0;
    for (var part : parts) {
      System.arraycopy(part, 0, flat, at, part.length);
      at += part.length;
    }
    return new VectorValue.Multi(flat, matrix(positive.getFirst()).dimension());
  }

  /** Returns the value as a multivector; a dense vector becomes a single row. */
  private static VectorValue.Multi matrix(VectorValue value) {
    return value instanceof VectorValue.Dense(var values)
        ? new VectorValue.Multi(values, values.length)
        : (VectorValue.Multi) value;
  }
}
