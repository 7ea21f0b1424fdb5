package io.sampo.cluster.backup.snapshot;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how a header describes a collection whose points are still moving. */
class SnapshotHeaderTest {
  @Test
  void anUnfilledShardKeyWithOneReplicaIsListed() {
    var create =
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.PARTIAL, List.of(List.of(1)));
    var keyed = ShardKeyFixtures.after(ShardingMethod.CUSTOM, List.of(create));

    var content = SnapshotHeader.Content.of(keyed, List.of()).withPlacements(_ -> List.of());

    assertThat(content.allKeys())
        .singleElement()
        .matches(key -> key.unfilled() && key.key().equals(ShardKeyFixtures.A));
  }

  @Test
  void eachPointIsRestoredOnlyFromItsOwnerInTheReadRing() {
    var replicas = Map.of(1L, ReplicaState.ACTIVE);
    var start =
        CatalogFixtures.reshard(COLLECTION_ID, new UUID(5, 6), true, null, List.of(new PeerId(1)));
    var growing = entry(after(with(List.of(replicas, replicas), List.of()), start));
    var ring = new HashRing(List.of(new ShardId(0), new ShardId(1)));

    var content = SnapshotHeader.Content.of(growing, List.of(0, 1));

    assertThat(content.shardCount()).isEqualTo(2);
    for (int number = 0; number < 100; number++) {
      var id = PointId.num(number);
      assertThat(content.shards())
          .filteredOn(shard -> content.ownedBy(shard).test(id))
          .containsExactly(ring.owner(id).value());
    }
  }
}
