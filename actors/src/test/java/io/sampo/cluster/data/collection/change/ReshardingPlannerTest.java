package io.sampo.cluster.data.collection.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.data.collection.api.ReshardingChange;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReshardingPlannerTest {
  /** The collection's factor is 1, and one of the key's shards has an extra replica. */
  @Test
  void aNewShardOfAKeyGetsAsManyReplicasAsItsOtherShards() {
    var key =
        ShardKeyFixtures.key(
            ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2), List.of(1, 2, 3)));
    var entry = ShardKeyFixtures.after(ShardingMethod.CUSTOM, List.of(key));
    var peers = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    var start = new ReshardingChange.Start(true, null, null, ShardKeyFixtures.A);

    var command = ReshardingPlanner.command(entry, start, peers, peers, Set.of(), new UUID(1, 1));

    assertThat(command.peers()).containsExactly(new PeerId(3), new PeerId(1));
  }
}
