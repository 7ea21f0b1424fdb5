package io.sampo.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardShareTest {
  private static int shardLimit(double fraction, int limit) {
    return new ShardShare(fraction, limit, ShardShare.ALONE).shardLimit();
  }

  @ParameterizedTest
  @CsvSource({"4,10,8", "12,10,5", "48,10,4", "4,100,39", "12,100,19", "48,100,10"})
  void aShardIsAskedForLittleMoreThanItsShare(int shards, int limit, int expected) {
    assertThat(shardLimit(1.0 / shards, limit)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"2,10", "3,100", "12,10", "12,2000", "100,30"})
  void aboutOneSearchInAHundredFillsTheLimitOfSomeShard(int shards, int limit) {
    var random = new Random(1);
    int shardLimit = shardLimit(1.0 / shards, limit);
    int filled = 0;
    for (int search = 0; search < 2_000; search++) {
      var hits = new int[shards];
      random.ints(limit, 0, shards).forEach(shard -> hits[shard]++);
      filled += IntStream.of(hits).anyMatch(count -> count >= shardLimit) ? 1 : 0;
    }
    assertThat(filled).isLessThan(30);
  }

  @Test
  void theLimitIsBetweenTheShardsShareAndTheWhole() {
    for (double fraction : new double[] {1e-4, 0.1, 0.5, 0.8, 0.999, 1}) {
      for (int limit : new int[] {0, 1, 2, 511, 513, 100_000, Integer.MAX_VALUE}) {
        assertThat(shardLimit(fraction, limit)).isBetween((int) Math.ceil(fraction * limit), limit);
      }
    }
  }
}
