package io.sampo.cluster.data.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardResultMergerTest {
  private static final ScoredPoint OF_A =
      ScoredPoint.unscored(PointId.num(1)).of(new ShardKey.Name("7"));
  private static final ScoredPoint OF_B = OF_A.of(new ShardKey.Num(7));

  /** Two shards of a key hold the same point during a resharding. */
  @Test
  void aPointCountsOncePerShardKey() {
    var hits = List.of(List.of(OF_A), List.of(OF_B), List.of(OF_A));
    var records = hits.stream().map(shard -> List.of(shard.getFirst().toRecord())).toList();

    assertThat(ShardResultMerger.best(hits, true, 9)).containsExactly(OF_A, OF_B);
    assertThat(ShardResultMerger.drawn(hits, 1, 9)).containsExactlyInAnyOrder(OF_A, OF_B);
    assertThat(ShardResultMerger.page(records, 1).points())
        .containsExactly(OF_A.toRecord(), OF_B.toRecord());
    assertThat(ShardResultMerger.page(records, 1).next()).isNull();
  }
}
