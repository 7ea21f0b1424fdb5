package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdaptiveDistanceKernelsTest {
  private static final int ROWS = 64;
  private static final DistanceKernels SIMD = new VectorApiKernels();

  private final Random random = new Random(1);
  private final DistanceKernels warming =
      new AdaptiveDistanceKernels(() -> new KernelGate<>(() -> SIMD, SIMD, _ -> {}, () -> 0));

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7, 8, 9, 16, 17, 31, 32, 33, 40, 63, 64, 65, 100, 127, 384, 1001})
  void scoresAreTheSameBitsBeforeAndAfterTheChange(int dimension) {
    var query = numbers(dimension);
    var rows = rows((ROWS + 1) * dimension);
    var at = random.ints(ROWS, 0, ROWS).toArray();
    var expected = new float[ROWS];
    var scores = new float[ROWS];
    for (var distance : Distance.values()) {
      SIMD.scan(distance, query, rows, 4L * dimension, ROWS, expected);
      warming.scan(distance, query, rows, 4L * dimension, ROWS, scores);
      assertThat(scores).as("%s, in order", distance).isEqualTo(expected);

      SIMD.gather(distance, query, rows, at, ROWS, expected);
      warming.gather(distance, query, rows, at, ROWS, scores);
      assertThat(scores).as("%s, chosen", distance).isEqualTo(expected);
      assertThat(warming.score(distance, query, rows, 4L * dimension * at[0]))
          .isEqualTo(expected[0]);
    }
  }

  @Test
  void noRowsAreNoSample() {
    var scores = new float[] {7};

    warming.scan(Distance.DOT, numbers(8), MemorySegment.NULL, 0, 0, scores);

    assertThat(scores).containsExactly(7);
  }

  private MemorySegment rows(int numbers) {
    return Arena.ofAuto().allocateFrom(ValueLayout.JAVA_FLOAT, numbers(numbers));
  }

  private float[] numbers(int count) {
    var numbers = new float[count];
    IntStream.range(0, count).forEach(i -> numbers[i] = (float) random.nextGaussian());
    return numbers;
  }
}
