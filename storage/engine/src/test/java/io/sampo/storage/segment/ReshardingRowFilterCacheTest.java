package io.sampo.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.PointId;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReshardingRowFilterCacheTest {
  private final AtomicInteger hashed = new AtomicInteger();
  private final ReshardingRowFilterCache rows =
      new ReshardingRowFilterCache(row -> {
        hashed.incrementAndGet();
        return PointId.num(row);
      });

  private static Condition.HashIn half(boolean lower) {
    return new Condition.HashIn(lower, new long[] {0});
  }

  @Test
  void eachReaderGetsTheRowsBelowItsBoundAndNoRowIsHashedTwice() {
    for (int bound : List.of(100, 300, 200, 0, 300)) {
      for (boolean lower : List.of(true, false)) {
        assertThat(rows.in(half(lower), bound))
            .containsExactlyElementsOf(
                IntStream.range(0, bound)
                    .filter(row -> (PointIdShardingHash.of(PointId.num(row)) <= 0) == lower)
                    .boxed()
                    .toList());
      }
    }
    assertThat(hashed).hasValue(2 * 300);
  }

  @Test
  void aLargeSegmentIsHashedBySeveralReads() {
    int bound = ReshardingRowFilterCache.ROWS_PER_CALL + 1;
    assertThat(rows.in(half(true), bound)).isNull();
    assertThat(hashed).hasValue(ReshardingRowFilterCache.ROWS_PER_CALL);
    assertThat(rows.in(half(true), bound)).isNotEmpty();
  }
}
