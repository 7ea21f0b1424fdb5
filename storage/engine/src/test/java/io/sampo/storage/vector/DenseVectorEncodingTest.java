package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DenseVectorEncodingTest {
  private final Random random = new Random(3);

  private float[] gaussian(int dimension) {
    var values = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      values[i] = (float) random.nextGaussian();
    }
    return values;
  }

  /** The relative error bounds were measured on Qdrant. */
  @ParameterizedTest
  @CsvSource({
    "FLOAT32, 4, 0",
    "FLOAT16, 2, 5e-4",
    "TURBO4, 0.5625, 0.17",
    "TURBO8, 1.0625, 0.01",
    "TURBO16, 2.0625, 4e-5"
  })
  void vectorsLoseAsLittleAsTheirDatatypeSays(Datatype datatype, double bytes, double worst) {
    var encoding = DenseVectorEncoding.of(datatype);
    assertThat(encoding.bytes(128)).isEqualTo((long) (128 * bytes));
    for (int dimension = 4; dimension < 130; dimension++) {
      var values = gaussian(dimension);
      var rounded = encoding.rounded(values);
      double lost = 0;
      double all = 0;
      for (int i = 0; i < dimension; i++) {
        lost += Math.pow(values[i] - rounded[i], 2);
        all += Math.pow(values[i], 2);
      }
      assertThat(Math.sqrt(lost / all)).isLessThanOrEqualTo(worst);
    }
  }

  @ParameterizedTest
  @EnumSource
  void whatWasRoundedStaysAsItIs(Datatype datatype) {
    var encoding = DenseVectorEncoding.of(datatype);
    for (int i = 0; i < 20_000; i++) {
      var values = gaussian(1 + random.nextInt(70));
      float scale = (float) Math.exp(random.nextInt(40) - 20);
      for (int j = 0; j < values.length; j++) {
        values[j] *= scale;
      }
      var rounded = encoding.rounded(values);
      assertThat(encoding.rounded(rounded)).isEqualTo(rounded);
    }
    assertThat(encoding.rounded(new float[67])).isEqualTo(new float[67]);
  }

  @Test
  void bytesAreCutOff() {
    assertThat(Uint8.INSTANCE.rounded(new float[] {-3, -0.5f, 0.99f, 1, 254.9f, 255, 1e30f}))
        .isEqualTo(new float[] {0, 0, 0, 1, 254, 255, 255});
  }

  @ParameterizedTest
  @EnumSource
  void rowsAreComparedAsTheyWereRounded(Datatype datatype) {
    var encoding = DenseVectorEncoding.of(datatype);
    int dimension = 67;
    int rows = 5;
    long stride = encoding.bytes(dimension);
    try (var arena = Arena.ofConfined()) {
      var memory = arena.allocate(rows * stride);
      var rounded = new float[rows][];
      for (int row = 0; row < rows; row++) {
        var values = gaussian(dimension);
        for (int i = 0; i < dimension; i++) {
          values[i] *= 100;
        }
        encoding.encode(values, memory.asSlice(row * stride, stride));
        rounded[row] = encoding.rounded(values);
      }
      for (var distance : Distance.values()) {
        var query = gaussian(dimension);
        var scores = new float[rows];
        encoding.kernels().scan(distance, query, memory, 0, rows, scores);
        for (int row = 0; row < rows; row++) {
          var other = rounded[row];
          if (distance == Distance.COSINE && datatype == Datatype.UINT8) {
            other = CosineNormalizer.normalised(other);
          }
          float expected = similarity(distance, query, other);
          var close = within(1e-4f * Math.max(1, Math.abs(expected)));
          assertThat(scores[row]).isEqualTo(expected, close);
          assertThat(encoding.kernels().score(distance, query, memory, row * stride))
              .isEqualTo(scores[row]);
          assertThat(encoding.kernels().between(distance, memory, row * stride, 0, dimension))
              .isEqualTo(
                  encoding.kernels().between(distance, memory, 0, row * stride, dimension),
                  within(1f));
        }
      }
    }
  }

  private static float similarity(Distance distance, float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum +=
          switch (distance) {
            case COSINE, DOT -> (double) a[i] * b[i];
            case EUCLID -> -Math.pow(a[i] - b[i], 2);
            case MANHATTAN -> -Math.abs(a[i] - b[i]);
          };
    }
    return (float) sum;
  }
}
