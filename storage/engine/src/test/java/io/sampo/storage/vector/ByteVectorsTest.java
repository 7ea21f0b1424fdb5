package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteVectorsTest {
  private static final int BLOCK = BlockNeighborFinder.BLOCK;

  private final Random random = new Random(1);

  private float[] near(float[] centre, double spread) {
    var vector = centre.clone();
    for (int i = 0; i < vector.length; i++) {
      vector[i] += (float) (spread * random.nextGaussian());
    }
    return vector;
  }

  private static VectorRows rows(Distance distance, float[]... vectors) {
    int dimension = vectors[0].length;
    var memory = Arena.ofAuto().allocate(ValueLayout.JAVA_FLOAT, (long) vectors.length * dimension);
    var rows = new VectorRows(memory, dimension, distance);
    for (int row = 0; row < vectors.length; row++) {
      MemorySegment.copy(
          vectors[row], 0, memory, ValueLayout.JAVA_FLOAT, rows.offset(row), dimension);
    }
    return rows;
  }

  private static ByteVectors encode(VectorRows rows, float[] centroid) {
    var codes = new ByteVectors(rows, centroid, Arena.ofAuto()::allocate);
    var scratch = new byte[codes.size()];
    IntStream.range(0, rows.count()).forEach(row -> codes.put(row, rows.get(row), scratch));
    return codes;
  }

  private static int[] read(ByteVectors codes, int row) {
    var code = new int[codes.pairs()];
    codes.read(row, code);
    return code;
  }

  @ParameterizedTest
  @CsvSource({"EUCLID, 64", "DOT, 100", "EUCLID, 384", "DOT, 1536"})
  void estimatesAreWithinTheirErrorForAnyLengths(Distance distance, int dimension) {
    var centroid = near(new float[dimension], 1);
    var vectors = new float[20][];
    Arrays.setAll(vectors, row -> near(centroid, Math.pow(10, row % 4)));
    var rows = rows(distance, vectors);
    var codes = encode(rows, centroid);

    for (int a = 0; a < vectors.length; a++) {
      for (int b = 0; b < a; b++) {
        float product = codes.scale(a) * codes.scale(b);
        float estimate =
            codes.weight() * product * ByteVectors.dot(read(codes, a), read(codes, b))
                + (codes.term(a) + codes.term(b));
        double error = Math.sqrt((double) codes.standardError(a) * codes.standardError(b));
        assertThat((double) estimate).isCloseTo(rows.between(a, b), within(5 * error));
      }
    }
  }

  /** Equal values all round the same way, which makes the longest codes. */
  @ParameterizedTest
  @ValueSource(ints = {64, 100, 384, 1536, 4096, 20_000, 65_536})
  void noDotProductOverflows(int dimension) {
    var equal = new float[dimension];
    Arrays.fill(equal, 1);
    var single = new float[dimension];
    single[dimension - 1] = -1;
    var zero = new float[dimension];
    var codes = encode(rows(Distance.DOT, equal, single, near(zero, 1)), zero);

    for (int row = 0; row < 3; row++) {
      var code = new int[codes.pairs()];
      codes.readWithoutSimd(row, code);
      assertThat(read(codes, row)).isEqualTo(code);
      assertThat(ByteVectors.dot(code, code)).isEqualTo(ByteVectors.dotWithoutSimd(code, code));
    }
    assertThat(read(codes, 1)).containsOnly(0, -Byte.MAX_VALUE << Short.SIZE);
  }

  @ParameterizedTest
  @ValueSource(floats = {0, Float.MIN_VALUE, Float.NaN, Float.POSITIVE_INFINITY})
  void aVectorWithoutDirectionGetsTheZeroCode(float value) {
    var vector = new float[64];
    vector[3] = value;

    var codes = encode(rows(Distance.EUCLID, vector), new float[64]);

    assertThat(read(codes, 0)).containsOnly(0);
    assertThat(codes.scale(0)).isZero();
  }

  /** Only the last block has rows of the cluster, so the matrix changes its precision late. */
  @Test
  @EnabledIf("io.sampo.storage.vector.BlockNeighborFinder#isSupported")
  void aMatrixRanksATightClusterByTheOriginalVectors() {
    var zero = new float[100];
    var centre = near(zero, 1);
    var vectors = new float[3 * BLOCK - 5][];
    Arrays.setAll(vectors, row -> row < 2 * BLOCK ? near(zero, 1) : near(centre, 0.001));
    var rows = rows(Distance.EUCLID, vectors);
    var finder = new BlockNeighborFinder(rows, encode(rows, zero));
    var nearest = new int[3];

    finder.reset(vectors.length - 1);
    for (int from = 0; from < vectors.length; from += BLOCK) {
      int count = Math.min(BLOCK, vectors.length - from);
      finder.load(IntStream.range(from, from + count).toArray(), count);
      finder.addColumns();
      finder.multiply();
      for (int i = count - 1; i >= 0 && from + i >= nearest.length; i--) {
        int row = from + i;
        var expected =
            IntStream.range(0, row)
                .mapToObj(other -> rows.between(row, other))
                .sorted(Comparator.reverseOrder())
                .toList();
        assertThat(finder.nearest(i, row, nearest)).isEqualTo(nearest.length);
        for (int rank = 0; rank < nearest.length; rank++) {
          assertThat(rows.between(row, nearest[rank]) / expected.get(rank)).isLessThan(1.02f);
        }
      }
    }
  }
}
