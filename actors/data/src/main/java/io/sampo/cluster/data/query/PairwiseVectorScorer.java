package io.sampo.cluster.data.query;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.DistanceKernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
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

  PairwiseVectorScorer(Distance distance, List<VectorValue> vectors) {
    this.distance = distance;
    this.vectors = vectors;
    rows = rows(vectors, arena);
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
    var similarity = new Similarity(distance);
    for (int i = 0; i < vectors.size(); i++) {
      if (!(vectors.get(i) instanceof VectorValue.Sparse) || i % SPARSE_CHECK_EVERY == 0) {
        deadline.check();
      }
      similarities[i] = similarity.between(vectors.get(i), vectors.get(with));
    }
  }

  @Override
  public void close() {
    arena.close();
  }
}
