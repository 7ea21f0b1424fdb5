package io.sampo.cluster.data.recall;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExactHitsTest {
  private static ScoredPoint hit(long id, float score) {
    return new ScoredPoint(PointId.num(id), 0, score, null, null, null, null);
  }

  @Test
  void acceptsEachTieOnceInPlaceOfAnExactHit() {
    var exact = new ExactHits(List.of(hit(1, 9), hit(2, 8), hit(3, 5), hit(4, 5)), 4, 4, 1);

    assertThat(exact.recallOf(List.of(hit(1, 9), hit(2, 8), hit(7, 5), hit(8, 5)))).isEqualTo(1);
    assertThat(exact.recallOf(List.of(hit(1, 9), hit(7, 5), hit(8, 4), hit(9, 3)))).isEqualTo(0.5);
    assertThat(exact.recallOf(List.of())).isZero();
  }

  /** A search that finds only the best three hits of each shard has a shard recall of 0.3. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4, 16})
  void estimatesTheRecallOfTheMergedResultFromOneShard(int shards) {
    int limit = 10;
    int rounds = 5_000;
    var random = new Random(1);
    double merged = 0;
    for (int round = 0; round < rounds; round++) {
      var best = new int[shards];
      random.ints(limit, 0, shards).forEach(shard -> best[shard]++);
      merged += Arrays.stream(best).map(count -> Math.min(count, 3)).sum() / (double) limit;
    }
    var hits = IntStream.range(0, limit).mapToObj(rank -> hit(rank, -rank)).toList();

    assertThat(new ExactHits(hits, limit, limit, shards).recallOf(hits.subList(0, 3)))
        .isCloseTo(merged / rounds, Offset.offset(0.005));
  }
}
