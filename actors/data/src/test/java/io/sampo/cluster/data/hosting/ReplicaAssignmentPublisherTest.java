package io.sampo.cluster.data.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.RandomHistory;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaAssignmentPublisherTest {
  private static final PeerId SELF = new PeerId(1);

  /** A publisher with the lists that it has sent. */
  private static final class Host {
    final List<LocalReplicaManager.Command.SetDesired> sent = new ArrayList<>();
    final Catalog catalog;
    final ReplicaAssignmentPublisher publisher;

    Host(CatalogState state) {
      catalog = new Catalog(state, SystemScheduler.INSTANCE);
      publisher =
          new ReplicaAssignmentPublisher(
              catalog,
              new ShardFolders(Path.of("storage")),
              SELF,
              OptimizersConfig.UNSET,
              sent::add);
      publish(state);
    }

    CompletableFuture<Void> publish(CatalogState state) {
      var outcome = new CompletableFuture<Void>();
      catalog.publish(state);
      publisher.publish(outcome);
      return outcome;
    }

    List<LocalReplicaAssignment> desired() {
      var desired = new TreeMap<String, LocalReplicaAssignment>();
      for (var command : sent) {
        command.removed().forEach(id -> desired.remove(id.persistenceId()));
        command.replicas().forEach(replica -> desired.put(replica.id().persistenceId(), replica));
      }
      return List.copyOf(desired.values());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void assignmentsEqualThoseOfARestartedPeer(long seed) {
    var history = new RandomHistory(seed);
    var host = new Host(CatalogState.EMPTY);
    for (int step = 0; step < 300; step++) {
      var state = history.next();

      host.publish(state);

      var assigned =
          host.desired().stream()
              .collect(
                  Collectors.partitioningBy(
                      replica -> state.stateAt(SELF, replica.id()).isPresent()));
      assertThat(assigned.get(true)).isEqualTo(new Host(state).desired());
      assertThat(assigned.get(false))
          .as("leaving replicas")
          .allMatch(replica ->
              replica.state() == ReplicaState.DEAD
                  && state
                      .collection(replica.id().collection())
                      .orElseThrow()
                      .hasShard(replica.id().shard()));
    }
  }

  @Test
  void aChangeOnOtherPeersSendsNothingAndCompletesWithTheFirstList() {
    var state = ShardKeyFixtures.withTenants(3);
    var host = new Host(state);
    var elsewhere =
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(2)));

    var outcome = host.publish(CatalogFixtures.after(state, elsewhere));

    assertThat(host.sent).hasSize(1);
    assertThat(outcome).isNotDone();
    host.sent.getFirst().outcome().complete(null);
    assertThat(outcome).isCompleted();
  }

  @Test
  void aNewIncarnationIsSentAlthoughTheAssignmentIsTheSame() {
    var state = CatalogFixtures.withShards(1);
    var host = new Host(state);

    host.publish(
        CatalogFixtures.after(
            state,
            new CatalogCommand.ReviveShard(
                CatalogFixtures.COLLECTION_ID,
                new ShardId(0),
                SELF,
                new CatalogCommand.ReviveShard.Renewal.Restore(0))));

    assertThat(host.sent).hasSize(2);
  }

  @Test
  void aNewShardKeySendsOnlyItsOwnReplica() {
    var state = ShardKeyFixtures.withTenants(100);
    var host = new Host(state);

    host.publish(CatalogFixtures.after(state, ShardKeyFixtures.tenant(0, ReplicaState.ACTIVE)));

    assertThat(host.sent.getLast().replicas())
        .extracting(replica -> replica.id().shard())
        .containsExactly(new ShardId(101));
  }

  @Test
  void aDroppedReplicaStaysAsADeadOneUntilItIsDismissed() {
    var state =
        CatalogFixtures.with(
            List.of(Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.ACTIVE)), List.of());
    var host = new Host(state);
    var dropped =
        CatalogFixtures.after(
            state,
            new CatalogCommand.DropReplica(CatalogFixtures.COLLECTION_ID, new ShardId(0), SELF));

    host.publish(dropped);

    assertThat(host.desired())
        .extracting(LocalReplicaAssignment::state)
        .containsExactly(ReplicaState.DEAD);

    var id = host.desired().getFirst().id();
    var restarted = new Host(dropped);
    restarted.publisher.keep(id);
    assertThat(restarted.desired()).as("after a restart").isEqualTo(host.desired());

    host.publisher.dismiss(id);
    assertThat(host.desired()).isEmpty();
  }

  @Test
  void anAssignedReplicaIsNeverDismissed() {
    var host = new Host(CatalogFixtures.withShards(1));

    host.publisher.dismiss(host.desired().getFirst().id());

    assertThat(host.desired()).hasSize(1);
  }
}
