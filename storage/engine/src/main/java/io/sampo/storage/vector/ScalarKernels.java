package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * Non-SIMD distance kernels with double-precision sums: the fallback without the Vector API, and
 * the baseline for tests.
 */
public final class ScalarKernels implements DistanceKernels {

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    var one = ScratchBuffers.own().values(dimension);
    MemorySegment.copy(rows, FLOAT, offsetBytes, one, 0, dimension);
    return score(distance, one, rows, otherBytes);
  }

  @Override
  public float score(Distance distance, float[] query, MemorySegment rows, long offset) {
    return switch (distance) {
      case COSINE, DOT -> dot(query, rows, offset);
      case EUCLID -> -squares(query, rows, offset);
      case MANHATTAN -> -absolutes(query, rows, offset);
    };
  }

  private static float dot(float[] query, MemorySegment rows, long offset) {
    double even = 0;
    double odd = 0;
    int i = 0;
    for (; i + 1 < query.length; i += 2) {
      even += (double) query[i] * rows.get(FLOAT, offset + 4L * i);
      odd += (double) query[i + 1] * rows.get(FLOAT, offset + 4L * i + 4);
    }
    if (i < query.length) {
      even += (double) query[i] * rows.get(FLOAT, offset + 4L * i);
    }
    return (float) (even + odd);
  }

  private static float squares(float[] query, MemorySegment rows, long offset) {
    double even = 0;
    double odd = 0;
    int i = 0;
    for (; i + 1 < query.length; i += 2) {
      var one = (double) query[i] - rows.get(FLOAT, offset + 4L * i);
      var other = (double) query[i + 1] - rows.get(FLOAT, offset + 4L * i + 4);
      even += one * one;
      odd += other * other;
    }
    if (i < query.length) {
      var one = (double) query[i] - rows.get(FLOAT, offset + 4L * i);
      even += one * one;
    }
    return (float) (even + odd);
  }

  private static float absolutes(float[] query, MemorySegment rows, long offset) {
    double even = 0;
    double odd = 0;
    int i = 0;
    for (; i + 1 < query.length; i += 2) {
      even += Math.abs((double) query[i] - rows.get(FLOAT, offset + 4L * i));
      odd += Math.abs((double) query[i + 1] - rows.get(FLOAT, offset + 4L * i + 4));
    }
    if (i < query.length) {
      even += Math.abs((double) query[i] - rows.get(FLOAT, offset + 4L * i));
    }
    return (float) (even + odd);
  }
}
