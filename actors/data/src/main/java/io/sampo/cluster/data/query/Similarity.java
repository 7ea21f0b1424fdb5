package io.sampo.cluster.data.query;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.DistanceKernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Computes the similarity between two vectors loaded from points. Higher means more similar. */
record Similarity(Distance distance) {

  /** Returns the internal similarity, before conversion to the score that clients see. */
  float between(VectorValue one, VectorValue other) {
    return switch (one) {
      case VectorValue.Dense(var values) ->
          other instanceof VectorValue.Dense(var others)
              ? rows(values, others)
              : nearestRows(values, values.length, (VectorValue.Multi) other);
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi(var flat, var dimension) ->
          other instanceof VectorValue.Dense(var others)
              ? nearestRows(flat, dimension, new VectorValue.Multi(others, dimension))
              : nearestRows(flat, dimension, (VectorValue.Multi) other);
      case VectorValue.Sparse sparse -> dot(sparse, (VectorValue.Sparse) other);
    };
  }

  private float rows(float[] one, float[] other) {
    try (var arena = Arena.ofConfined()) {
      return DistanceKernels.best().score(distance, one, arena.allocateFrom(JAVA_FLOAT, other), 0);
    }
  }

  /** Computes MaxSim: the sum of each row's similarity to the other multivector's closest row. */
  private float nearestRows(float[] flat, int dimension, VectorValue.Multi other) {
    try (var arena = Arena.ofConfined()) {
      return nearestRows(
          flat, dimension, arena.allocateFrom(JAVA_FLOAT, other.flat()), other.rows());
    }
  }

  private float nearestRows(float[] flat, int dimension, MemorySegment rows, int count) {
    var scores = new float[count];
    var row = new float[dimension];
    float sum = 0;
    for (int at = 0; at < flat.length; at += dimension) {
      System.arraycopy(flat, at, row, 0, dimension);
      DistanceKernels.best().scan(distance, row, rows, 0, scores.length, scores);
      float nearest = Float.NEGATIVE_INFINITY;
      for (float score : scores) {
        nearest = Math.max(nearest, score);
      }
      sum += nearest;
    }
    return sum;
  }

  private static float dot(VectorValue.Sparse one, VectorValue.Sparse other) {
    float sum = 0;
    for (int i = 0, j = 0; i < one.indices().length && j < other.indices().length; ) {
      int order = Integer.compareUnsigned(one.indices()[i], other.indices()[j]);
      if (order == 0) {
        sum += one.values()[i] * other.values()[j];
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    return sum;
  }
}
