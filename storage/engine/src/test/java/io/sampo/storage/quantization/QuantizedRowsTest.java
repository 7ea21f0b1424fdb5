package io.sampo.storage.quantization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantizedRowsTest {
  private static final int ROWS = 400;

  private final Random random = new Random(9);

  private float[] vector(int dimension, float around) {
    var vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = around + (float) random.nextGaussian();
    }
    return vector;
  }

  private static double similarity(Distance distance, float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      double gap = a[i] - b[i];
      sum += distance == Distance.EUCLID ? -gap * gap : (double) a[i] * b[i];
    }
    return sum;
  }

  private static QuantizedRows rows(Arena arena, int dimension, Distance distance, int bits) {
    var middle = new float[dimension];
    Arrays.fill(middle, 1);
    var space =
        new PreQuantizationVectorTransform(
            distance, middle, false, (float) Math.sqrt(2 * dimension));
    var memory = arena.allocate(ROWS * QuantizedRows.strideBytes(space.size(), bits));
    return new QuantizedRows(memory, space, bits);
  }

  /** The error bounds are those of optimal quantization levels on Gaussian data, plus a margin. */
  @ParameterizedTest
  @CsvSource({
    "DOT, 384, 8, 0.02", "DOT, 100, 4, 0.12", "COSINE, 384, 2, 0.4", "DOT, 384, 1, 0.8",
    "EUCLID, 100, 8, 0.02", "EUCLID, 384, 4, 0.12", "EUCLID, 128, 2, 0.4", "EUCLID, 384, 1, 0.8"
  })
  void estimatesAreUnbiasedAndNearerWithMoreBits(
      Distance distance, int dimension, int bits, double most) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, dimension, distance, bits);
      var writer = new QuantizedRows.Writer(rows);
      var vectors = new float[ROWS][];
      for (int row = 0; row < ROWS; row++) {
        vectors[row] = vector(dimension, 1);
        writer.put(row, vectors[row]);
      }
      double sum = 0;
      double squares = 0;
      for (int round = 0; round < 20; round++) {
        var asked = vector(dimension, 1);
        var query = new QuantizedQuery(rows, asked);
        for (int row = 0; row < ROWS; row++) {
          double error = query.score(row) - similarity(distance, asked, vectors[row]);
          sum += error;
          squares += error * error;
        }
      }
      // Error scale for vectors that are each √dimension away from the center.
      double scale = Math.sqrt(dimension) * (distance == Distance.EUCLID ? 2 : 1);
      assertThat(Math.sqrt(squares / (20 * ROWS)) / scale).isBetween(most / 3, most);
      assertThat(sum / (20 * ROWS) / scale).isCloseTo(0, within(most / 10));
    }
  }

  /** 93 % of normally distributed errors are below 1.5 standard errors. */
  @ParameterizedTest
  @CsvSource({"DOT, 384", "EUCLID, 128", "COSINE, 768"})
  void fewAreMoreSimilarThanTheirBound(Distance distance, int dimension) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, dimension, distance, 1);
      var writer = new QuantizedRows.Writer(rows);
      var vectors = new float[ROWS][];
      for (int row = 0; row < ROWS; row++) {
        vectors[row] = vector(dimension, 1);
        writer.put(row, vectors[row]);
      }
      int above = 0;
      for (int round = 0; round < 20; round++) {
        var asked = vector(dimension, 1);
        var rotated = new BinaryQuantizedQuery(rows.space());
        rotated.set(asked);
        var query = new QuantizedQuery(rows, asked);
        float errors = 1.5f * rotated.centroidDistance();
        for (int row = 0; row < ROWS; row++) {
          above += similarity(distance, asked, vectors[row]) > query.bound(row, errors) ? 1 : 0;
        }
      }
      assertThat(above / (20.0 * ROWS)).isBetween(0.04, 0.1);
    }
  }

  @ParameterizedTest
  @CsvSource({"DOT, 384, 4", "EUCLID, 100, 4", "COSINE, 768, 2", "EUCLID, 1536, 8", "DOT, 64, 1"})
  void noneIsMoreSimilarThanItsLimit(Distance distance, int dimension, int bits) {
    try (var arena = Arena.ofConfined()) {
      var plain = rows(arena, dimension, distance, bits);
      var space = plain.space();
      var memory = arena.allocate(ROWS * QuantizedRows.bytesWithErrorBounds(space.size(), bits));
      var rows = QuantizedRows.withErrorBounds(memory, space, bits);
      var writer = new QuantizedRows.Writer(rows);
      var vectors = new float[ROWS][];
      for (int row = 0; row < ROWS; row++) {
        vectors[row] = vector(dimension, 1);
        writer.put(row, vectors[row]);
      }
      double slack = 0;
      for (int round = 0; round < 40; round++) {
        // A query aligned with a row's quantization error is the worst case.
        var asked = round % 2 == 0 ? vectors[round] : vector(dimension, 1);
        var rotated = new BinaryQuantizedQuery(space);
        rotated.set(asked);
        var limits = new SimilarityUpperBoundCalculator(rows, rotated);
        for (int row = 0; row < ROWS; row++) {
          double similarity = similarity(distance, asked, vectors[row]);
          assertThat((double) limits.upperBound(row)).isGreaterThanOrEqualTo(similarity);
          slack += limits.upperBound(row) - similarity;
        }
      }
      double most = new double[] {0, 0.8, 0.4, 0, 0.13, 0, 0, 0, 0.03}[bits];
      double scale = dimension * Math.sqrt(2) * (distance == Distance.EUCLID ? 2 : 1);
      assertThat(slack / (40 * ROWS) / scale).isLessThan(most);
    }
  }

  @ParameterizedTest
  @CsvSource({"64, 8", "384, 8", "1536, 8", "128, 2", "4096, 2"})
  void plainJavaComesToTheSameSums(int size, int bits) {
    var scalar = new NonSimdQuantizedKernels();
    try (var arena = Arena.ofConfined()) {
      var levels = new int[size];
      var numbers = new short[size];
      long expected = 0;
      for (int i = 0; i < size; i++) {
        levels[i] = i < 40 ? (1 << bits) - 1 : random.nextInt(1 << bits);
        numbers[i] = (short) (i < 40 ? -127 : random.nextInt(255) - 127);
        expected += (long) (bits == 8 ? levels[i] - 128 : levels[i]) * numbers[i];
      }
      var memory = arena.allocate((long) size * bits / 8 + 3);
      QuantizedKernels.pack(bits, levels, memory, 3);
      for (var kernels : new QuantizedKernels[] {scalar, QuantizedKernels.best()}) {
        assertThat(
                bits == 8 ? kernels.bytes(numbers, memory, 3) : kernels.twoBits(numbers, memory, 3))
            .isEqualTo(expected);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"DOT, 384", "EUCLID, 100", "COSINE, 1536"})
  void eightBitsAreReadAsNearlyTheVector(Distance distance, int dimension) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, dimension, distance, 8);
      var vector = vector(dimension, 1);
      new QuantizedRows.Writer(rows).put(7, vector);
      var rotated = new float[rows.space().size()];
      rows.space().apply(vector, rotated, new float[rotated.length]);
      var read = new float[rotated.length];
      rows.read(7, read);
      assertThat(Math.sqrt(-similarity(Distance.EUCLID, rotated, read)))
          .isLessThan(0.01 * Math.sqrt(dimension));
    }
  }

  @ParameterizedTest
  @CsvSource({"64", "384", "1536"})
  void plainJavaDecodesTheSame(int size) {
    try (var arena = Arena.ofConfined()) {
      var levels = arena.allocate(size + 3);
      for (int i = 0; i < size; i++) {
        levels.set(ValueLayout.JAVA_BYTE, 3 + i, (byte) random.nextInt(256));
      }
      var middle = vector(size, 0);
      var expected = new float[size];
      new NonSimdQuantizedKernels().decode(middle, 0.01f, levels, 3, expected);
      var vector = new float[size];
      QuantizedKernels.best().decode(middle, 0.01f, levels, 3, vector);
      assertThat(vector).containsExactly(expected, within(1e-5f));
    }
  }

  /** A vector at the center has a zero residual, and thus no quantization error. */
  @ParameterizedTest
  @CsvSource({"DOT, 1", "EUCLID, 2", "COSINE, 8"})
  void theCenterVectorIsExact(Distance distance, int bits) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, 64, distance, bits);
      var middle = new float[64];
      Arrays.fill(middle, 1);
      new QuantizedRows.Writer(rows).put(3, middle);
      var asked = vector(64, 0);
      assertThat(new QuantizedQuery(rows, asked).score(3))
          .isCloseTo((float) similarity(distance, asked, middle), within(1e-2f));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 192, 384, 65_536})
  void fourBitKernelsAreExact(int size) {
    var levels = new int[size];
    var query = new short[size];
    int expected = 0;
    for (int i = 0; i < size; i++) {
      levels[i] = i < 40 ? 15 : random.nextInt(16);
      query[i] = (short) (i < 40 ? -127 : random.nextInt(-127, 128));
      expected += levels[i] * query[i];
    }
    var memory = Arena.ofAuto().allocate(size / 2 + 3);
    QuantizedKernels.pack(4, levels, memory, 3);
    var arranged = new short[FourBitKernels.arrangedLength(size)];
    for (var kernels : List.of(new NonSimdFourBitKernels(), FourBitKernels.best())) {
      FourBitKernels.arrange(query, arranged);
      assertThat(kernels.dot(arranged, memory, 3, size)).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 192, 384})
  void scoresSeveralFourBitRowsLikeSingleOnes(int size) {
    long stride = size / 2 + 5L;
    var memory = Arena.ofAuto().allocate(3 + 20 * stride);
    for (long at = 0; at < memory.byteSize(); at++) {
      memory.set(ValueLayout.JAVA_BYTE, at, (byte) random.nextInt());
    }
    var query = new short[size];
    for (int i = 0; i < size; i++) {
      query[i] = (short) random.nextInt(-127, 128);
    }
    var arranged = new short[FourBitKernels.arrangedLength(size)];
    FourBitKernels.arrange(query, arranged);
    int[] rows = {19, 0, 7, 7, 3, 12, 1, 18, 5, 9, 2};
    var sums = new int[rows.length];

    new VectorApiFourBitKernels().dots(arranged, memory, 3, stride, size, rows, rows.length, sums);

    var plain = new NonSimdFourBitKernels();
    assertThat(sums)
        .containsExactly(
            Arrays.stream(rows)
                .map(row -> plain.dot(arranged, memory, 3 + row * stride, size))
                .toArray());
  }
}
