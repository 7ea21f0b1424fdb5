package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scores with {@link BitExactScalarScorer} until a metric's {@link KernelGate} opens, so scores are
 * bit-identical either way. The kernels of builds and multivectors always use SIMD.
 */
final class AdaptiveDistanceKernels implements DistanceKernels {
  private static final Logger LOG = LoggerFactory.getLogger(DistanceKernels.class);
  private static final DistanceKernels SCALAR = new ScalarKernels();

  /** A sample has a group of four rows and a single one, which the kernels treat differently. */
  private static final int SAMPLE_ROWS = 5;

  private final List<KernelGate<DistanceKernels>> gates;

  /** Defers the initialization of the Vector API, which takes longer than a first search. */
  private static final class Simd {
    static final DistanceKernels KERNELS = new VectorApiKernels();
    static final int LANES = VectorApiKernels.LANES;

    static {
      LOG.info("Using SIMD distance kernels with {} float lanes", LANES);
    }
  }

  AdaptiveDistanceKernels() {
    this(() -> new KernelGate<>(() -> Simd.KERNELS, SCALAR));
  }

  AdaptiveDistanceKernels(Supplier<KernelGate<DistanceKernels>> newGate) {
    gates = Arrays.stream(Distance.values()).map(_ -> newGate.get()).toList();
  }

  @Override
  public void scan(
      Distance distance,
      float[] query,
      MemorySegment rows,
      long offsetBytes,
      int count,
      float[] scores) {
    var simd = count == 0 ? SCALAR : compiled(distance, query, rows, offsetBytes);
    if (simd != null) {
      simd.scan(distance, query, rows, offsetBytes, count, scores);
      return;
    }
    var plain = new BitExactScalarScorer(distance, query, Simd.LANES);
    for (int i = 0; i < count; i++) {
      scores[i] = plain.score(rows, offsetBytes + i * rowBytes(query.length));
    }
  }

  @Override
  public void gather(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    var simd = count == 0 ? SCALAR : compiled(distance, query, rows, 0);
    if (simd != null) {
      simd.gather(distance, query, rows, at, count, scores);
      return;
    }
    var plain = new BitExactScalarScorer(distance, query, Simd.LANES);
    for (int i = 0; i < count; i++) {
      scores[i] = plain.score(rows, at[i] * rowBytes(query.length));
    }
  }

  @Override
  public float score(Distance distance, float[] query, MemorySegment rows, long offsetBytes) {
    var simd = compiled(distance, query, rows, offsetBytes);
    return simd != null
        ? simd.score(distance, query, rows, offsetBytes)
        : new BitExactScalarScorer(distance, query, Simd.LANES).score(rows, offsetBytes);
  }

  @Override
  public void gatherScattered(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    var simd = count == 0 ? SCALAR : compiled(distance, query, rows, 0);
    (simd == null ? SCALAR : simd).gatherScattered(distance, query, rows, at, count, scores);
  }

  /** Returns the metric's SIMD kernels, or {@code null} after offering this row as a sample. */
  @SuppressWarnings("EnumOrdinal") // indexing by ordinal keeps this hot path fast
  private @Nullable DistanceKernels compiled(
      Distance distance, float[] query, MemorySegment rows, long offsetBytes) {
    var gate = gates.get(distance.ordinal());
    var simd = gate.compiled();
    if (simd == null) {
      var row = rows.asSlice(offsetBytes, rowBytes(query.length));
      if (gate.isDue()) {
        train(gate, distance, query.clone(), row);
      }
    }
    return simd;
  }

  /** Copies a row that is not in a file, because its memory may be confined to this thread. */
  private static void train(
      KernelGate<DistanceKernels> gate, Distance distance, float[] query, MemorySegment given) {
    var row = given.isMapped() ? given : Arena.ofAuto().allocate(given.byteSize()).copyFrom(given);
    var at = new int[SAMPLE_ROWS];
    var scores = new float[SAMPLE_ROWS];
    gate.train(kernels -> {
      kernels.gatherScattered(distance, query, row, at, SAMPLE_ROWS, scores);
      kernels.gather(distance, query, row, at, 1, scores);
      kernels.scan(distance, query, row, 0, 1, scores);
    });
  }

  @Override
  public void scoreAll(
      Distance distance, float[][] queries, MemorySegment rows, long offsetBytes, float[] scores) {
    Simd.KERNELS.scoreAll(distance, queries, rows, offsetBytes, scores);
  }

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    return Simd.KERNELS.between(distance, rows, offsetBytes, otherBytes, dimension);
  }
}
