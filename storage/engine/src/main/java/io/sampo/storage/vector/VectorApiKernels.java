package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShuffle;
import jdk.incubator.vector.VectorSpecies;

/**
 * SIMD distance kernels.
 *
 * <p>The loops process one row at a time with four accumulators and a {@code !=} bound. Of seven
 * variants measured on 180 MB of mapped rows (384 and 128 dimensions, AVX-512), this one reached
 * memory bandwidth at 20–32 GB/s. Interleaving two or four rows reached 12 GB/s, as the hardware
 * prefetcher follows one stream best, and scalar code 10 GB/s. Lanes are reduced by rotate-and-add,
 * which is as fast as {@code reduceLanes} and gives the same bits before and after JIT compilation:
 * equal vectors must get equal scores.
 */
public final class VectorApiKernels implements DistanceKernels {
  private static final VectorSpecies<Float> SPECIES = FloatVector.SPECIES_PREFERRED;
  static final int LANES = SPECIES.length();

  /** Lanes of a 128-bit register. */
  private static final int NARROW_LANES = 4;

  private static final int STEP = 4 * LANES;
  private static final long LANE_BYTES = (long) LANES * Float.BYTES;
  private static final VectorShuffle<Float> BY_8 = rotatedBy(8);
  private static final VectorShuffle<Float> BY_4 = rotatedBy(4);
  private static final VectorShuffle<Float> BY_2 = rotatedBy(2);
  private static final VectorShuffle<Float> BY_1 = rotatedBy(1);

  private static VectorShuffle<Float> rotatedBy(int lanes) {
    return VectorShuffle.fromOp(SPECIES, lane -> (lane + lanes) % LANES);
  }

  @Override
  public void scan(
      Distance distance,
      float[] query,
      MemorySegment rows,
      long offsetBytes,
      int count,
      float[] scores) {
    var stride = (long) query.length * Float.BYTES;
    var at = offsetBytes;
    switch (distance) {
      case COSINE, DOT -> {
        for (int row = 0; row < count; row++, at += stride) {
          scores[row] = dot(query, rows, at);
        }
      }
      case EUCLID -> {
        for (int row = 0; row < count; row++, at += stride) {
          scores[row] = -squares(query, rows, at);
        }
      }
      case MANHATTAN -> {
        for (int row = 0; row < count; row++, at += stride) {
          scores[row] = -absolutes(query, rows, at);
        }
      }
    }
  }

  @Override
  public void gather(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    var stride = (long) query.length * Float.BYTES;
    switch (distance) {
      case COSINE, DOT -> {
        for (int i = 0; i < count; i++) {
          scores[i] = dot(query, rows, at[i] * stride);
        }
      }
      case EUCLID -> {
        for (int i = 0; i < count; i++) {
          scores[i] = -squares(query, rows, at[i] * stride);
        }
      }
      case MANHATTAN -> {
        for (int i = 0; i < count; i++) {
          scores[i] = -absolutes(query, rows, at[i] * stride);
        }
      }
    }
  }

  @Override
  public float score(Distance distance, float[] query, MemorySegment rows, long offsetBytes) {
    return switch (distance) {
      case COSINE, DOT -> dot(query, rows, offsetBytes);
      case EUCLID -> -squares(query, rows, offsetBytes);
      case MANHATTAN -> -absolutes(query, rows, offsetBytes);
    };
  }

  @Override
  public void scoreAll(
      Distance distance, float[][] queries, MemorySegment rows, long offsetBytes, float[] scores) {
    int i = 0;
    if (distance == Distance.COSINE || distance == Distance.DOT) {
      for (; i + 4 <= queries.length; i += 4) {
        dotsOfQueries(queries, i, rows, offsetBytes, scores);
      }
    }
    for (; i < queries.length; i++) {
      scores[i] = score(distance, queries[i], rows, offsetBytes);
    }
  }

  /** Computes the dot products of one row with four queries. */
  private static void dotsOfQueries(
      float[][] queries, int first, MemorySegment rows, long offset, float[] scores) {
    var a = queries[first];
    var b = queries[first + 1];
    var c = queries[first + 2];
    var d = queries[first + 3];
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    var sum2 = sum0;
    var sum3 = sum0;
    int i = 0;
    long at = offset;
    int whole = a.length - a.length % LANES;
    while (i != whole) {
      var part = row(rows, at);
      sum0 = multiplyAdd(part, query(a, i), sum0);
      sum1 = multiplyAdd(part, query(b, i), sum1);
      sum2 = multiplyAdd(part, query(c, i), sum2);
      sum3 = multiplyAdd(part, query(d, i), sum3);
      i += LANES;
      at += LANE_BYTES;
    }
    scores[first] = total(sum0);
    scores[first + 1] = total(sum1);
    scores[first + 2] = total(sum2);
    scores[first + 3] = total(sum3);
    for (; i != a.length; i++, at += Float.BYTES) {
      float value = rows.get(FLOAT, at);
      for (int query = first; query < first + 4; query++) {
        scores[query] += value * queries[query][i];
      }
    }
  }

  @Override
  public void gatherScattered(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    var stride = (long) query.length * Float.BYTES;
    // Without masked loads, the remainders of four rows are too much code to inline, and allocate.
    boolean isInlinable = LANES != NARROW_LANES || query.length % LANES == 0;
    int i = 0;
    if (isInlinable && (distance == Distance.COSINE || distance == Distance.DOT)) {
      for (; i + 4 <= count; i += 4) {
        dots(
            query,
            rows,
            at[i] * stride,
            at[i + 1] * stride,
            at[i + 2] * stride,
            at[i + 3] * stride,
            scores,
            i);
      }
    }
    for (; i < count; i++) {
      scores[i] = score(distance, query, rows, at[i] * stride);
    }
  }

  /** Computes the dot products of one query with four rows. */
  private static void dots(
      float[] query, MemorySegment rows, long a, long b, long c, long d, float[] scores, int to) {
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    var sum2 = sum0;
    var sum3 = sum0;
    int i = 0;
    long at = 0;
    int whole = query.length - query.length % LANES;
    while (i != whole) {
      var part = query(query, i);
      sum0 = multiplyAdd(part, row(rows, a + at), sum0);
      sum1 = multiplyAdd(part, row(rows, b + at), sum1);
      sum2 = multiplyAdd(part, row(rows, c + at), sum2);
      sum3 = multiplyAdd(part, row(rows, d + at), sum3);
      i += LANES;
      at += LANE_BYTES;
    }
    if (i != query.length) {
      int rest = query.length - i;
      var part = queryRest(query, i, rest);
      sum0 = multiplyAdd(part, rowRest(rows, a + at, rest), sum0);
      sum1 = multiplyAdd(part, rowRest(rows, b + at, rest), sum1);
      sum2 = multiplyAdd(part, rowRest(rows, c + at, rest), sum2);
      sum3 = multiplyAdd(part, rowRest(rows, d + at, rest), sum3);
    }
    scores[to] = sum0.reduceLanes(VectorOperators.ADD);
    scores[to + 1] = sum1.reduceLanes(VectorOperators.ADD);
    scores[to + 2] = sum2.reduceLanes(VectorOperators.ADD);
    scores[to + 3] = sum3.reduceLanes(VectorOperators.ADD);
  }

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    return switch (distance) {
      case COSINE, DOT -> dot(rows, offsetBytes, otherBytes, dimension);
      case EUCLID -> -squares(rows, offsetBytes, otherBytes, dimension);
      case MANHATTAN -> -absolutes(rows, offsetBytes, otherBytes, dimension);
    };
  }

  private static float dot(MemorySegment rows, long a, long b, int dimension) {
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    long at = 0;
    long pairs = (long) (dimension - dimension % (2 * LANES)) * Float.BYTES;
    while (at != pairs) {
      sum0 = multiplyAdd(row(rows, a + at), row(rows, b + at), sum0);
      sum1 = multiplyAdd(row(rows, a + at + LANE_BYTES), row(rows, b + at + LANE_BYTES), sum1);
      at += 2 * LANE_BYTES;
    }
    for (int left = dimension % (2 * LANES); left > 0; left -= LANES, at += LANE_BYTES) {
      int rest = Math.min(left, LANES);
      sum0 = multiplyAdd(rowRest(rows, a + at, rest), rowRest(rows, b + at, rest), sum0);
    }
    return sum0.add(sum1).reduceLanes(VectorOperators.ADD);
  }

  private static float squares(MemorySegment rows, long a, long b, int dimension) {
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    long at = 0;
    long pairs = (long) (dimension - dimension % (2 * LANES)) * Float.BYTES;
    while (at != pairs) {
      var gap0 = row(rows, a + at).sub(row(rows, b + at));
      var gap1 = row(rows, a + at + LANE_BYTES).sub(row(rows, b + at + LANE_BYTES));
      sum0 = multiplyAdd(gap0, gap0, sum0);
      sum1 = multiplyAdd(gap1, gap1, sum1);
      at += 2 * LANE_BYTES;
    }
    for (int left = dimension % (2 * LANES); left > 0; left -= LANES, at += LANE_BYTES) {
      int rest = Math.min(left, LANES);
      var gap = rowRest(rows, a + at, rest).sub(rowRest(rows, b + at, rest));
      sum0 = multiplyAdd(gap, gap, sum0);
    }
    return sum0.add(sum1).reduceLanes(VectorOperators.ADD);
  }

  private static float absolutes(MemorySegment rows, long a, long b, int dimension) {
    var sum = FloatVector.zero(SPECIES);
    long at = 0;
    long whole = (long) (dimension - dimension % LANES) * Float.BYTES;
    while (at != whole) {
      sum = sum.add(row(rows, a + at).sub(row(rows, b + at)).abs());
      at += LANE_BYTES;
    }
    if (dimension % LANES != 0) {
      int rest = dimension % LANES;
      sum = sum.add(rowRest(rows, a + at, rest).sub(rowRest(rows, b + at, rest)).abs());
    }
    return sum.reduceLanes(VectorOperators.ADD);
  }

  private static FloatVector query(float[] query, int index) {
    return FloatVector.fromArray(SPECIES, query, index);
  }

  private static FloatVector row(MemorySegment rows, long offset) {
    MemoryFaults.expect();
    return FloatVector.fromMemorySegment(SPECIES, rows, offset, ByteOrder.LITTLE_ENDIAN);
  }

  private static float dot(float[] query, MemorySegment rows, long offset) {
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    var sum2 = sum0;
    var sum3 = sum0;
    var at = offset;
    int i = 0;
    int steps = query.length - query.length % STEP;
    while (i != steps) {
      sum0 = multiplyAdd(query(query, i), row(rows, at), sum0);
      sum1 = multiplyAdd(query(query, i + LANES), row(rows, at + LANE_BYTES), sum1);
      sum2 = multiplyAdd(query(query, i + 2 * LANES), row(rows, at + 2 * LANE_BYTES), sum2);
      sum3 = multiplyAdd(query(query, i + 3 * LANES), row(rows, at + 3 * LANE_BYTES), sum3);
      i += STEP;
      at += 4 * LANE_BYTES;
    }
    int whole = query.length - query.length % LANES;
    while (i != whole) {
      sum0 = multiplyAdd(query(query, i), row(rows, at), sum0);
      i += LANES;
      at += LANE_BYTES;
    }
    if (i != query.length) {
      int rest = query.length - i;
      sum1 = multiplyAdd(queryRest(query, i, rest), rowRest(rows, at, rest), sum1);
    }
    return sum(sum0, sum1, sum2, sum3);
  }

  private static float squares(float[] query, MemorySegment rows, long offset) {
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    var sum2 = sum0;
    var sum3 = sum0;
    var at = offset;
    int i = 0;
    int steps = query.length - query.length % STEP;
    while (i != steps) {
      var gap0 = query(query, i).sub(row(rows, at));
      var gap1 = query(query, i + LANES).sub(row(rows, at + LANE_BYTES));
      var gap2 = query(query, i + 2 * LANES).sub(row(rows, at + 2 * LANE_BYTES));
      var gap3 = query(query, i + 3 * LANES).sub(row(rows, at + 3 * LANE_BYTES));
      sum0 = multiplyAdd(gap0, gap0, sum0);
      sum1 = multiplyAdd(gap1, gap1, sum1);
      sum2 = multiplyAdd(gap2, gap2, sum2);
      sum3 = multiplyAdd(gap3, gap3, sum3);
      i += STEP;
      at += 4 * LANE_BYTES;
    }
    int whole = query.length - query.length % LANES;
    while (i != whole) {
      var gap = query(query, i).sub(row(rows, at));
      sum0 = multiplyAdd(gap, gap, sum0);
      i += LANES;
      at += LANE_BYTES;
    }
    if (i != query.length) {
      int rest = query.length - i;
      var gap = queryRest(query, i, rest).sub(rowRest(rows, at, rest));
      sum1 = multiplyAdd(gap, gap, sum1);
    }
    return sum(sum0, sum1, sum2, sum3);
  }

  private static float absolutes(float[] query, MemorySegment rows, long offset) {
    var sum0 = FloatVector.zero(SPECIES);
    var sum1 = sum0;
    var sum2 = sum0;
    var sum3 = sum0;
    var at = offset;
    int i = 0;
    int steps = query.length - query.length % STEP;
    while (i != steps) {
      sum0 = sum0.add(query(query, i).sub(row(rows, at)).abs());
      sum1 = sum1.add(query(query, i + LANES).sub(row(rows, at + LANE_BYTES)).abs());
      sum2 = sum2.add(query(query, i + 2 * LANES).sub(row(rows, at + 2 * LANE_BYTES)).abs());
      sum3 = sum3.add(query(query, i + 3 * LANES).sub(row(rows, at + 3 * LANE_BYTES)).abs());
      i += STEP;
      at += 4 * LANE_BYTES;
    }
    int whole = query.length - query.length % LANES;
    while (i != whole) {
      sum0 = sum0.add(query(query, i).sub(row(rows, at)).abs());
      i += LANES;
      at += LANE_BYTES;
    }
    if (i != query.length) {
      int rest = query.length - i;
      sum1 = sum1.add(queryRest(query, i, rest).sub(rowRest(rows, at, rest)).abs());
    }
    return sum(sum0, sum1, sum2, sum3);
  }

  private static FloatVector multiplyAdd(FloatVector a, FloatVector b, FloatVector c) {
    return CpuFeatures.HAS_FMA ? a.fma(b, c) : a.mul(b).add(c);
  }

  /** Loads the last {@code count} values, zero-padded. NEON and SSE have no masked loads. */
  private static FloatVector queryRest(float[] query, int index, int count) {
    if (LANES != NARROW_LANES) {
      return FloatVector.fromArray(SPECIES, query, index, SPECIES.indexInRange(0, count));
    }
    return lanes(
        query[index], count > 1 ? query[index + 1] : 0, count > 2 ? query[index + 2] : 0, 0);
  }

  private static FloatVector rowRest(MemorySegment rows, long offset, int count) {
    MemoryFaults.expect();
    if (LANES != NARROW_LANES) {
      return FloatVector.fromMemorySegment(
          SPECIES, rows, offset, ByteOrder.LITTLE_ENDIAN, SPECIES.indexInRange(0, count));
    }
    return lanes(
        rows.get(FLOAT, offset),
        count > 1 ? rows.get(FLOAT, offset + Float.BYTES) : 0,
        count > 2 ? rows.get(FLOAT, offset + 2 * Float.BYTES) : 0,
        count > 3 ? rows.get(FLOAT, offset + 3 * Float.BYTES) : 0);
  }

  private static FloatVector lanes(float a, float b, float c, float d) {
    return FloatVector.broadcast(SPECIES, a).withLane(1, b).withLane(2, c).withLane(3, d);
  }

  private static float sum(FloatVector a, FloatVector b, FloatVector c, FloatVector d) {
    return total(a.add(b).add(c.add(d)));
  }

  private static float total(FloatVector lanes) {
    var sum = lanes;
    if (LANES >= 16) {
      sum = sum.add(sum.rearrange(BY_8));
    }
    if (LANES >= 8) {
      sum = sum.add(sum.rearrange(BY_4));
    }
    if (LANES >= 4) {
      sum = sum.add(sum.rearrange(BY_2));
    }
    return sum.add(sum.rearrange(BY_1)).lane(0);
  }
}
