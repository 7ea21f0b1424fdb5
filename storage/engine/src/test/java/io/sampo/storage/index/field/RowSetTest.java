package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

class RowSetTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1_000, 65_536, 70_001, 150_000, 300_000})
  void unitesBitmapsOfEveryDensityBelowItsBound(int bound) {
    var random = new Random(bound);
    var set = new RowSet(bound);
    var expected = new RoaringBitmap();
    for (int count : new int[] {100, 40_000, 0, 60_000}) {
      var rows = RoaringBitmap.bitmapOfUnordered(random.ints(count, 0, 200_000).toArray());
      rows.add(count, count + 5_000L);
      rows.runOptimize();
      set.add(rows);
      expected.or(rows);
    }
    expected.remove(bound, 1L << 32);

    assertThat(set.toBitmap().toArray()).isEqualTo(expected.toArray());
  }
}
