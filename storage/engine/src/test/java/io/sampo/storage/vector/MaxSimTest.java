package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MaxSimTest {
  private final Random random = new Random(7);

  private float[] values(int count, float least) {
    var values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = least + 4 * random.nextFloat();
    }
    return values;
  }

  private MemorySegment point(DenseVectorEncoding encoding, int vectors, int dimension) {
    var point = Arena.ofAuto().allocate(vectors * encoding.bytes(dimension));
    for (int i = 0; i < vectors; i++) {
      encoding.encode(values(dimension, 1), point.asSlice(i * encoding.bytes(dimension)));
    }
    return point;
  }

  private static double expected(
      Distance distance,
      DenseVectorEncoding encoding,
      VectorValue.Multi query,
      MemorySegment point) {
    int dimension = query.dimension();
    double sum = 0;
    for (int from = 0; from < query.flat().length; from += dimension) {
      var vector = Arrays.copyOfRange(query.flat(), from, from + dimension);
      float best = Float.NEGATIVE_INFINITY;
      for (long at = 0; at < point.byteSize(); at += encoding.bytes(dimension)) {
        best = Math.max(best, encoding.kernels().score(distance, vector, point, at));
      }
      sum += best;
    }
    return sum;
  }

  /** All products are negative, so a zero of the padding would win if it were compared. */
  @ParameterizedTest
  @EnumSource(Datatype.class)
  void addsUpTheBestSimilarityOfEachQueryVector(Datatype datatype) {
    var encoding = DenseVectorEncoding.of(datatype);
    var distances = List.of(Distance.values());
    for (int round = 0; round < 12; round++) {
      var distance = distances.get(round % distances.size());
      int dimension = 1 + random.nextInt(round < 8 ? 40 : 400);
      var query =
          new VectorValue.Multi(values((1 + random.nextInt(70)) * dimension, -5), dimension);
      var maxSim = new MaxSim(distance, encoding, query);
      for (int vectors : new int[] {15, 1, 4, 6}) {
        var point = point(encoding, vectors, dimension);
        double expected = expected(distance, encoding, query, point);

        assertThat((double) maxSim.score(point))
            .as("%s, %d by %d vectors of %d", distance, query.rows(), vectors, dimension)
            .isCloseTo(expected, within(1e-5 * Math.abs(expected)));
      }
    }
  }

  @Test
  void theOrderOfAPointsVectorsDoesNotChangeItsScore() {
    int dimension = 300;
    var encoding = Float32.INSTANCE;
    long stride = encoding.bytes(dimension);
    var maxSim =
        new MaxSim(
            Distance.DOT, encoding, new VectorValue.Multi(values(33 * dimension, -2), dimension));
    var point = point(encoding, 19, dimension);
    var reversed = Arena.ofAuto().allocate(point.byteSize());
    for (long at = 0; at < point.byteSize(); at += stride) {
      MemorySegment.copy(point, at, reversed, point.byteSize() - stride - at, stride);
    }

    assertThat(maxSim.score(reversed)).isEqualTo(maxSim.score(point));
  }
}
