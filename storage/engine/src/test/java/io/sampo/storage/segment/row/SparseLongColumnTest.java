package io.sampo.storage.segment.row;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SparseLongColumnTest {
  @Test
  void behavesLikeAnArrayOfZeros() {
    var random = new Random(1);
    var column = new SparseLongColumn();
    var expected = new long[200_000];
    for (int i = 0; i < 10_000; i++) {
      int row = random.nextInt(expected.length / 2);
      expected[row] = random.nextLong();
      column.set(row, expected[row]);
    }
    assertThat(IntStream.range(0, expected.length).mapToLong(column::get).toArray())
        .isEqualTo(expected);
  }
}
