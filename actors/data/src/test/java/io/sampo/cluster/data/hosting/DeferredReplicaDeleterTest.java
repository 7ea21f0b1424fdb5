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
import io.sampo.cluster.control.job.ManualScheduler;
import io.sampo.cluster.control.membership.StubPeers;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests the removal of replicas from peer 1. */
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
  void aReplicaOfADeletedShardGoesAtOnce() {
    assertThat(farewells.retain(List.of(REPLICA), CatalogState.EMPTY, () -> {})).isEmpty();
    retain(List.of(REPLICA), Map.of(2L, ACTIVE));
    assertThat(farewells.retain(List.of(), CatalogState.EMPTY, () -> {})).isEmpty();
  }

  @Test
  void aReplicaIsKeptWhileNoOtherIsInSync() {
    assertThat(retain(List.of(REPLICA), Map.of(2L, DEAD))).hasSize(1);
    assertThat(retain(List.of(), Map.of())).hasSize(1).isEqualTo(farewells.kept());
  }

  @Test
  void aReplicaOfAStandbyHandsNothingOverAndGoesOnceAnotherIsConfirmed() {
    var standby = standby();
    var tasks = new ManualScheduler();
    var holder = new Holder();
    var deleter =
        new DeferredReplicaDeleter(
            RegistryFixture.empty(), holder.client(), allAlive(), SELF, tasks, Runnable::run);
    var deleted = new AtomicBoolean();
    deleter.retain(List.of(REPLICA), standby, () -> deleted.set(true));

    tasks.run(2000);
    assertThat(deleter.kept()).as("while the other replica fails").hasSize(1);
    holder.index = standby.index() + 1;
    tasks.run(1);
    assertThat(deleted).as("while the other peer has a later catalog").isFalse();
    holder.index = standby.index() - 1;
    tasks.run(1);
    assertThat(deleted).as("while the other peer is catching up").isFalse();
    holder.index = standby.index();
    tasks.run(1);

    assertThat(deleted).isTrue();
    assertThat(holder.calls).containsOnly("version");
  }

  @Test
  void aRetainedReplicaGoesOnlyIfTheShardIsConfirmedAgainAfterwards() {
    var standby = standby();
    var tasks = new ManualScheduler();
    var holder = new Holder();
    holder.index = standby.index();
    var deleter =
        new DeferredReplicaDeleter(
            RegistryFixture.empty(), holder.client(), allAlive(), SELF, tasks, Runnable::run);
    var isRetained = new AtomicBoolean(true);
    deleter.watch((_, _) -> {}, _ -> isRetained.get());
    var deleted = new AtomicBoolean();
    deleter.retain(List.of(REPLICA), standby, () -> deleted.set(true));

    tasks.run(2000);
    assertThat(deleted).as("while it is retained").isFalse();
    assertThat(deleter.kept()).as("the replicas that the status lists").isEmpty();
    isRetained.set(false);
    holder.index = -1;
    tasks.run(10);
    assertThat(deleted).as("while the other replica fails").isFalse();
    holder.index = standby.index();
    tasks.run(1);

    assertThat(deleted).isTrue();
  }

  /** Returns the catalog of a standby, whose only replica is on peer 2. */
  private static CatalogState standby() {
    var link = new StandbyLink(new UUID(5, 5), "east", List.of(), 1, null, null);
    var role = new StandbyRole(link.id(), new UUID(6, 6), StandbyRole.State.FOLLOWING, 1);
    var follow = List.of(StandbyKey.LINK.set(link), StandbyKey.role(COLLECTION_ID).set(role));
    return CatalogFixtures.after(
        with(List.of(Map.of(2L, ACTIVE)), List.of()),
        new CatalogCommand.ChangeStandby(null, null, 0, follow));
  }

  /** The replica on peer 2, which fails all requests until it has a catalog index. */
  private static final class Holder {
    final Set<String> calls = new HashSet<>();
    long index = -1;

    ReplicaClient client() {
      return proxy(
          ReplicaClient.class,
          (_, method, _) -> {
            calls.add(method.getName());
            return index < 0
                ? CompletableFuture.failedFuture(new TimeoutException())
                : CompletableFuture.completedFuture(
                    new ReplicaClient.ReplicaVersion(VersionVector.NONE, 0, index));
          });
    }
  }

  private static ClusterMembershipView allAlive() {
    return new StubPeers(SELF, PeerHealth.HEALTHY);
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private List<LocalReplicaAssignment> retain(
      List<LocalReplicaAssignment> unassigned, Map<Long, ReplicaState> replicas) {
    return farewells.retain(unassigned, with(List.of(replicas), List.of()), () -> {});
  }
}
