package io.sampo.cluster.data.hosting;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the removal of replicas from peer 1, with no background tasks running. */
class DeferredReplicaDeleterTest {
  private static final PeerId SELF = new PeerId(1);
  private static final LocalReplicaAssignment REPLICA =
      new LocalReplicaAssignment(
          new ReplicaId(COLLECTION_ID, new ShardId(0)),
          Path.of("c", "0"),
          MetadataFixtures.collection("c", null).config(),
          ACTIVE,
          true);

  private final DeferredReplicaDeleter farewells =
      new DeferredReplicaDeleter(
          RegistryFixture.empty(),
          ReplicaClient.none(),
          ClusterMembershipView.alone(SELF),
          SELF,
          SystemScheduler.INSTANCE,
          _ -> {});

  @Test
  void aReplicaThatMovedAwayStaysAsADeadOneUntilOthersHaveAllOfIt() {
    assertThat(retain(List.of(), Map.of(1L, ACTIVE, 2L, PARTIAL))).isEmpty();

    var leaving =
        new LocalReplicaAssignment(REPLICA.id(), REPLICA.folder(), REPLICA.config(), DEAD, false);
    assertThat(retain(List.of(REPLICA), Map.of(2L, ACTIVE))).containsExactly(leaving);
    assertThat(retain(List.of(), Map.of(2L, ACTIVE, 3L, PARTIAL))).containsExactly(leaving);
  }

  @Test
  void aReplicaThatComesBackIsAsAllAgreed() {
    retain(List.of(REPLICA), Map.of(2L, ACTIVE));

    assertThat(retain(List.of(), Map.of(1L, PARTIAL, 2L, ACTIVE))).isEmpty();
  }

  @Test
  void whatIsDeletedOrWasNeverCompleteElsewhereGoesAtOnce() {
    assertThat(farewells.retain(List.of(REPLICA), CatalogState.EMPTY, () -> {})).isEmpty();
    assertThat(retain(List.of(REPLICA), Map.of(2L, DEAD))).isEmpty();
  }

  @Test
  void aReplicaOfAStandbyHandsNothingOver() {
    var link = new StandbyLink(new UUID(5, 5), "east", List.of(), 1, null, null);
    var role = new StandbyRole(link.id(), new UUID(6, 6), StandbyRole.State.FOLLOWING, 1);
    var follow = List.of(StandbyKey.LINK.set(link), StandbyKey.role(COLLECTION_ID).set(role));
    var standby =
        CatalogFixtures.after(
            with(List.of(Map.of(2L, ACTIVE)), List.of()),
            new CatalogCommand.ChangeStandby(null, null, 0, follow));

    assertThat(farewells.retain(List.of(REPLICA), standby, () -> {})).isEmpty();
  }

  private List<LocalReplicaAssignment> retain(
      List<LocalReplicaAssignment> unassigned, Map<Long, ReplicaState> replicas) {
    return farewells.retain(unassigned, with(List.of(replicas), List.of()), () -> {});
  }
}
