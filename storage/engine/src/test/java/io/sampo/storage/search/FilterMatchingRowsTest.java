package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class FilterMatchingRowsTest {
  @Test
  void masksHoldTheCandidatesOfEveryKindOfContainer() {
    var random = new Random(1);
    var rows = new RoaringBitmap();
    random.ints(500, 0, 65_536).forEach(rows::add);
    random.ints(30_000, 65_536, 131_072).forEach(rows::add);
    random
        .longs(20, 200_000, 330_000)
        .forEach(from -> rows.add(from, from + random.nextInt(9_000)));
    rows.runOptimize();

    for (int round = 0; round < 30; round++) {
      int from = round == 0 ? 0 : random.nextInt(350_000);
      int to = round == 0 ? 400_000 : from + 1 + random.nextInt(140_000);
      var expected = new int[Math.ceilDiv(to, 32) - from / 32];
      rows.stream()
          .filter(row -> row >= from && row < to)
          .forEach(row -> expected[row / 32 - from / 32] |= 1 << row);
      assertThat(FilterMatchingRows.masks(rows, from, to)).isEqualTo(expected);
    }
  }
}
