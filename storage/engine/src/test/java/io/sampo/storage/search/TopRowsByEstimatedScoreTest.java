package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopRowsByEstimatedScoreTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 33, 1000, 3000})
  void returnsTheBestRowsFirst(int limit) {
    var estimates = new SplittableRandom(limit).doubles(2000, -1, 1).toArray();
    var top = new TopRowsByEstimatedScore(limit);
    for (int row = 0; row < estimates.length; row++) {
      if ((float) estimates[row] > top.floor()) {
        top.offer((float) estimates[row], row);
      }
    }
    var best =
        IntStream.range(0, estimates.length)
            .boxed()
            .sorted(Comparator.comparingDouble(row -> -estimates[row]))
            .limit(limit)
            .mapToInt(row -> row)
            .toArray();
    assertThat(top.rows()).isEqualTo(best);
  }
}
