package io.sampo.storage.quantization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BinaryQuantizedBlockEncoderTest {
  private static final Random RANDOM = new Random(5);

  private static float[] vector(int dimension, float scale) {
    var vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = scale * (float) RANDOM.nextGaussian();
    }
    return vector;
  }

  private static float[] around(float[] middle) {
    var vector = vector(middle.length, 0.5f);
    for (int i = 0; i < middle.length; i++) {
      vector[i] += middle[i];
    }
    return vector;
  }

  private static float[] rotated(RandomRotation rotation, float[] vector) {
    var rotated = new float[rotation.size()];
    rotation.apply(vector, rotated, new float[rotation.size()]);
    return rotated;
  }

  private static double dot(float[] a, float[] b) {
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (double) a[i] * b[i];
    }
    return sum;
  }

  private static double similarity(Distance distance, float[] a, float[] b) {
    return distance == Distance.EUCLID ? 2 * dot(a, b) - dot(a, a) - dot(b, b) : dot(a, b);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 64, 100, 384, 960, 1536, 3072})
  void aRotationKeepsLengthsAndAngles(int dimension) {
    var rotation = new RandomRotation(dimension);
    var a = vector(dimension, 1);
    var b = vector(dimension, 1);
    assertThat(dot(rotated(rotation, a), rotated(rotation, b)))
        .isCloseTo(dot(a, b), within(1e-4 * dimension));
    assertThat(dot(rotated(rotation, a), rotated(rotation, a)))
        .isCloseTo(dot(a, a), within(1e-4 * dimension));
  }

  @ParameterizedTest
  @CsvSource({"COSINE, 128", "DOT, 384", "EUCLID, 100", "EUCLID, 2500"})
  void estimatesAreUnbiasedAndAsFarOffAsTheySay(Distance distance, int dimension) {
    var rotation = new RandomRotation(dimension);
    var middle = vector(dimension, 1);
    var table = new double[3];
    int count = 0;
    for (int round = 0; round < 60; round++) {
      try (var arena = Arena.ofConfined()) {
        var memory = arena.allocate(BinaryQuantizedVectorTable.bytes(32, rotation.size()), 64);
        var codes =
            new BinaryQuantizedVectorTable(
                memory,
                new PreQuantizationVectorTransform(
                    distance, middle, round % 2 == 0, (float) Math.sqrt(dimension)));
        var writer = new BinaryQuantizedVectorTable.Writer(codes);
        var vectors = new float[32][];
        for (int place = 0; place < 32; place++) {
          vectors[place] = around(middle);
          writer.put(place, vectors[place]);
        }
        var query = new BinaryQuantizedQuery(codes.space());
        var asked = around(middle);
        query.set(asked);
        var near = query.centroidSimilarity();
        var far = query.centroidDistance();
        BinaryQuantizedKernels.best().estimate(query, memory, 0, near, Float.NEGATIVE_INFINITY);
        for (int place = 0; place < 32; place++) {
          double error = query.estimates()[place] - similarity(distance, asked, vectors[place]);
          double said = errorOf(memory, rotation.size(), place) * far;
          table[0] += error / said;
          table[1] += error * error / (said * said);
          count++;
        }
      }
    }
    assertThat(table[0] / count).as("mean, in errors").isCloseTo(0, within(0.1));
    assertThat(Math.sqrt(table[1] / count)).as("spread, in errors").isBetween(0.85, 1.15);
  }

  private static float errorOf(MemorySegment memory, int size, int place) {
    return memory.getAtIndex(
        java.lang.foreign.ValueLayout.JAVA_FLOAT,
        BinaryQuantizedBlockEncoder.bytes(size) / Float.BYTES + place);
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 384, 2560})
  void plainJavaComesToTheSameEstimates(int dimension) {
    var rotation = new RandomRotation(dimension);
    var scalar = new NonSimdBinaryKernels();
    try (var arena = Arena.ofConfined()) {
      var memory = arena.allocate(BinaryQuantizedVectorTable.bytes(32, rotation.size()), 64);
      var codes =
          new BinaryQuantizedVectorTable(
              memory,
              new PreQuantizationVectorTransform(Distance.DOT, vector(dimension, 1), false, 3));
      var writer = new BinaryQuantizedVectorTable.Writer(codes);
      for (int place = 0; place < 32; place++) {
        writer.put(place, vector(dimension, 1));
      }
      var query = new BinaryQuantizedQuery(codes.space());
      query.set(vector(dimension, 1));
      int above = BinaryQuantizedKernels.best().estimate(query, memory, 0, 2, 1);
      var estimates = query.estimates().clone();
      assertThat(scalar.estimate(query, memory, 0, 2, 1)).isEqualTo(above);
      assertThat(query.estimates()).containsExactly(estimates);
      long errors = BinaryQuantizedBlockEncoder.bytes(rotation.size());
      var bounds = new float[2 * 32];
      var best = BinaryQuantizedKernels.best().bound(query, memory, errors, 3, bounds, 0);
      assertThat(scalar.bound(query, memory, errors, 3, bounds, 32)).isEqualTo(best);
      assertThat(Arrays.copyOfRange(bounds, 32, 64)).isEqualTo(Arrays.copyOf(bounds, 32));
    }
  }
}
