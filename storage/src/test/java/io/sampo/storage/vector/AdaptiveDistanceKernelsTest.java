package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.time.Duration;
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
      new AdaptiveDistanceKernels(counted(), VectorApiKernels.LANES, this::now);

  /** The simulated duration of one SIMD kernel call. */
  private Duration call = Duration.ofSeconds(1);

  private long nanos;
  private int rowsOfLastCall;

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
      assertThat(rowsOfLastCall).isLessThan(ROWS);
      assertThat(scores).as("%s, in order", distance).isEqualTo(expected);

      SIMD.gather(distance, query, rows, at, ROWS, expected);
      warming.gather(distance, query, rows, at, ROWS, scores);
      assertThat(rowsOfLastCall).isLessThan(ROWS);
      assertThat(scores).as("%s, chosen", distance).isEqualTo(expected);
    }
  }

  @Test
  void slowKernelsGetAFewRowsAndOptimisedOnesAll() {
    assertThat(simdRows(Distance.DOT)).isEqualTo(2);
    assertThat(simdRows(Distance.DOT)).isEqualTo(2);

    call = Duration.ofNanos(100);
    assertThat(simdRows(Distance.DOT)).as("the probe that finds it out").isEqualTo(2);
    assertThat(simdRows(Distance.DOT)).isEqualTo(ROWS);

    call = Duration.ofSeconds(1);
    assertThat(simdRows(Distance.DOT)).isEqualTo(ROWS);
    assertThat(simdRows(Distance.DOT)).as("after a pause of the thread").isEqualTo(ROWS);
    assertThat(simdRows(Distance.EUCLID)).as("another kernel").isEqualTo(2);
  }

  @Test
  void noRowsTellNothingOfTheSpeed() {
    call = Duration.ZERO;
    warming.scan(Distance.DOT, numbers(8), MemorySegment.NULL, 0, 0, new float[0]);

    assertThat(simdRows(Distance.DOT)).isEqualTo(2);
  }

  private int simdRows(Distance distance) {
    var rows = rows(ROWS * 8);
    warming.scan(distance, numbers(8), rows, 0, ROWS, new float[ROWS]);
    return rowsOfLastCall;
  }

  private long now() {
    return nanos;
  }

  /**
   * Returns kernels that record the row count, which is the fifth argument of {@code scan} and
   * {@code gather}.
   */
  private DistanceKernels counted() {
    return (DistanceKernels)
        Proxy.newProxyInstance(
            DistanceKernels.class.getClassLoader(),
            new Class<?>[] {DistanceKernels.class},
            (_, method, arguments) -> {
              nanos += call.toNanos();
              rowsOfLastCall = (int) arguments[4];
              return method.invoke(SIMD, arguments);
            });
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
