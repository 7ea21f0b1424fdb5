package io.sampo.cluster.data.query;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;

import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.DistanceKernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A set of vectors prepared for pairwise comparison. Dense vectors are stored contiguously
 * off-heap. Confined to one thread.
 */
final class PairwiseVectorScorer implements AutoCloseable {
  /**
   * The number of sparse vector comparisons between deadline checks. A check costs about as much as
   * a comparison, so checking every time would be wasteful.
   */
  private static final int SPARSE_CHECK_EVERY = 64;

  private final Arena arena = Arena.ofConfined();
  private final Distance distance;
  private final List<VectorValue> vectors;
  private final @Nullable MemorySegment rows;

  /** Prepares the vector {@code using} of each point, which must be loaded. */
  PairwiseVectorScorer(Distance distance, List<ScoredPoint> points, String using) {
    this.distance = distance;
    vectors = points.stream().map(point -> vector(point, using)).toList();
    rows = rows(vectors, arena);
  }

  private static VectorValue vector(ScoredPoint point, String using) {
    return Objects.requireNonNull(Objects.requireNonNull(point.vectors()).get(using));
  }

  /** Copies the vectors into off-heap rows, or returns {@code null} unless all are dense. */
  private static @Nullable MemorySegment rows(List<VectorValue> vectors, Arena arena) {
    if (vectors.isEmpty() || !vectors.stream().allMatch(VectorValue.Dense.class::isInstance)) {
      return null;
    }
    int dimension = ((VectorValue.Dense) vectors.getFirst()).values().length;
    var rows = arena.allocate(JAVA_FLOAT, (long) dimension * vectors.size());
    for (int i = 0; i < vectors.size(); i++) {
      var values = ((VectorValue.Dense) vectors.get(i)).values();
      MemorySegment.copy(
          values, 0, rows, JAVA_FLOAT, (long) i * dimension * Float.BYTES, dimension);
    }
    return rows;
  }

  /**
   * Compares every vector with the vector at index {@code with}, and writes the results to {@code
   * similarities}. Higher values mean more similar.
   */
  void compare(int with, float[] similarities, Deadline deadline) {
    deadline.check();
    if (rows != null && vectors.get(with) instanceof VectorValue.Dense(var values)) {
      DistanceKernels.best().scan(distance, values, rows, 0, vectors.size(), similarities);
      return;
    }
    for (int i = 0; i < vectors.size(); i++) {
      if (!(vectors.get(i) instanceof VectorValue.Sparse) || i % SPARSE_CHECK_EVERY == 0) {
        deadline.check();
      }
      similarities[i] = similarity(distance, vectors.get(i), vectors.get(with));
    }
  }

  @Override
  public void close() {
    arena.close();
  }

  /** Returns the internal similarity, before conversion to the score that clients see. */
  static float similarity(Distance distance, VectorValue one, VectorValue other) {
    return switch (one) {
      case VectorValue.Dense(var values) ->
          other instanceof VectorValue.Dense(var others)
              ? dense(distance, values, others)
              : nearestRows(distance, values, values.length, (VectorValue.Multi) other);
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi(var flat, var dimension) ->
          other instanceof VectorValue.Dense(var others)
              ? nearestRows(distance, flat, dimension, new VectorValue.Multi(others, dimension))
              : nearestRows(distance, flat, dimension, (VectorValue.Multi) other);
      case VectorValue.Sparse sparse -> dot(sparse, (VectorValue.Sparse) other);
    };
  }

  private static float dense(Distance distance, float[] one, float[] other) {
    try (var arena = Arena.ofConfined()) {
      return DistanceKernels.best().score(distance, one, arena.allocateFrom(JAVA_FLOAT, other), 0);
    }
  }

  /** Computes MaxSim: the sum of each row's similarity to the other multivector's closest row. */
  private static float nearestRows(
      Distance distance, float[] flat, int dimension, VectorValue.Multi other) {
    try (var arena = Arena.ofConfined()) {
      return nearestRows(
          distance, flat, dimension, arena.allocateFrom(JAVA_FLOAT, other.flat()), other.rows());
    }
  }

  private static float nearestRows(
      Distance distance, float[] flat, int dimension, MemorySegment rows, int count) {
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
