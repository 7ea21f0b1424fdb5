package io.sampo.cluster.data.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.ShardingMethod;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReshardingPlannerTest {
  /** The collection's factor is 1, and one of the key's shards has an extra replica. */
  @Test
  void aNewShardOfAKeyGetsAsManyReplicasAsItsOtherShards() {
    var key =
        ShardKeyFixtures.key(
            ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2), List.of(1, 2, 3)));
    var entry = ShardKeyFixtures.after(ShardingMethod.CUSTOM, List.of(key));
    var peers = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    var start = new ReshardingControlRequest.Start(true, null, null, null, ShardKeyFixtures.A);

    var command =
        ReshardingPlanner.command(entry, start, peers, peers, Set.of(), _ -> "", new UUID(1, 1));

    assertThat(command.peers()).containsExactly(new PeerId(3), new PeerId(1));
  }

  @Test
  void newShardsGetAnIncarnation() {
    assertThat(fromTwoShards(ReshardingControlRequest.Start.to(3, null)).fenced()).isTrue();
  }

  private static CatalogCommand.StartResharding fromTwoShards(
      ReshardingControlRequest.Start start) {
    var peers = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    return ReshardingPlanner.command(
        CatalogFixtures.entry(CatalogFixtures.withShards(2)),
        start,
        peers,
        peers,
        Set.of(),
        _ -> "",
        new UUID(1, 1));
  }

  @Test
  void newShardsFillTheEmptiestPeersFirst() {
    assertThat(fromTwoShards(ReshardingControlRequest.Start.to(7, null)).placement())
        .extracting(peers -> peers.getFirst().value())
        .containsExactly(2L, 3L, 2L, 3L, 1L);
  }

  @ParameterizedTest
  @CsvSource({
    ", 2, already 2",
    ", 1025, more than 1024",
    "false, 4, contradicts",
    "true, 1, contradicts"
  })
  void rejectsATargetThatItCannotReach(@Nullable Boolean up, int target, String error) {
    assertThatThrownBy(
            () -> fromTwoShards(new ReshardingControlRequest.Start(up, target, null, null, null)))
        .hasMessageContaining(error);
  }

  @Test
  void theReplicasOfEachNewShardAreInDifferentZones() {
    var key = ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2)));
    var entry = ShardKeyFixtures.after(ShardingMethod.CUSTOM, List.of(key));
    var alone = new PeerId(1);
    var peers = List.of(alone, new PeerId(2), new PeerId(3));

    var command =
        ReshardingPlanner.command(
            entry,
            ReshardingControlRequest.Start.to(4, ShardKeyFixtures.A),
            peers,
            peers,
            Set.of(),
            peer -> peer.equals(alone) ? "a" : "b",
            new UUID(1, 1));

    assertThat(command.placement()).hasSize(3).allMatch(holders -> holders.contains(alone));
  }

  @Test
  void anEmptyListenerGetsNoNewShard() {
    var all = List.of(new PeerId(1), new PeerId(2));
    // The admission only asks for lists of peers.
    var peers =
        (ClusterMembershipView)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterMembershipView.class},
                (_, _, _) -> all);
    var state =
        CatalogFixtures.after(
            CatalogFixtures.withShards(2),
            new CatalogCommand.SetKey("sampo/peer/2", "{\"listener\": true}"));
    var admission =
        new ReshardingAdmission(
            new Catalog(state, SystemScheduler.INSTANCE),
            peers,
            new ShardCreationMemoryCheck(MemoryBudget.unlimited()),
            () -> new UUID(1, 1),
            true);

    var command =
        (CatalogCommand.StartResharding)
            admission.command(
                CatalogFixtures.entry(state), ReshardingControlRequest.Start.to(4, null));

    assertThat(command.placement()).containsOnly(List.of(new PeerId(1)));
  }
}
