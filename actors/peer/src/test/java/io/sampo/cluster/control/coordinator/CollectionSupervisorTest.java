package io.sampo.cluster.control.coordinator;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.cluster.peer.Polling.await;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.INITIALIZING;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.data.resharding.ReshardingClusterClient;
import io.sampo.cluster.placement.recovery.RecoveryScheduler;
import io.sampo.cluster.placement.resharding.ReshardingJob;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.jdk.javaapi.CollectionConverters;

/** Supervisors in a real Pekko cluster, with remoting in untrusted mode as on a server. */
@Timeout(90)
class CollectionSupervisorTest {
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final String ENTITY = ".*/sharding/collection/\\d+/" + COLLECTION_ID;
  private static final String FALLBACK = ".*/supervisor-" + COLLECTION_ID;
  private static final CatalogState HEALTHY = with(List.of(Map.of(1L, ACTIVE)), List.of());
  private static final CatalogState DEGRADED =
      with(List.of(Map.of(1L, ACTIVE, 2L, DEAD)), List.of());
  private static final CatalogState RESHARDING = startResharding(HEALTHY);

  private final List<Member> members = new ArrayList<>();

  @AfterEach
  void stop() {
    members.forEach(member -> member.system.terminate());
    members.forEach(member -> member.system.getWhenTerminated().toCompletableFuture().join());
  }

  @Test
  void onlyDeadReplicasAndRunningWorkflowsNeedASupervisor() {
    var created = with(List.of(Map.of(1L, INITIALIZING)), List.of());
    assertThat(Stream.of(HEALTHY, created, DEGRADED, RESHARDING))
        .map(state -> entry(state).hasPendingWork())
        .containsExactly(false, false, true, true);
  }

  @Test
  void runsWorkflowsPassivatesWhenIdleAndStartsAgain() {
    var member = new Member(DEGRADED, SHORT);
    await(() -> {
      member.region.wake(COLLECTION_ID, DEGRADED.index());
      return member.recoveries.get() > 0 && member.runs(ENTITY);
    });
    await(() -> !member.runs(ENTITY));

    member.catalog.publish(RESHARDING);
    await(() -> {
      member.region.wake(COLLECTION_ID, RESHARDING.index());
      return member.reshardingCalls.get() > 0 && member.runs(ENTITY + "/resharding-\\d+");
    });
  }

  @Test
  void restartsOnAnotherMemberWhenItsHostDies() {
    var pair = List.of(new Member(RESHARDING, LONG), new Member(RESHARDING, LONG));
    pair.forEach(member ->
        member.region.wake(COLLECTION_ID, RESHARDING.index()).toCompletableFuture().join());
    var hosts = pair.stream().filter(member -> member.runs(ENTITY)).toList();
    assertThat(hosts).hasSize(1);
    var survivor = pair.get(1 - pair.indexOf(hosts.getFirst()));
    assertThat(survivor.reshardingCalls).hasValue(0);

    hosts.getFirst().system.terminate();
    survivor.cluster.down(hosts.getFirst().cluster.selfAddress());

    await(() -> {
      survivor.region.wake(COLLECTION_ID, RESHARDING.index());
      return survivor.reshardingCalls.get() > 0;
    });
    assertThat(survivor.runs(ENTITY)).isTrue();
  }

  @Test
  void theCoordinatorRunsTheWorkflowsWhileTheSupervisorsCatalogLags() {
    var lagging = new Member(HEALTHY, SHORT);
    await(() -> {
      lagging.region.wake(COLLECTION_ID, RESHARDING.index());
      return lagging.runs(ENTITY);
    });
    var current = new Member(RESHARDING, SHORT);

    current.follow(RESHARDING, () -> current.reshardingCalls.get() > 0 && current.runs(FALLBACK));
    assertThat(lagging.reshardingCalls).hasValue(0);

    lagging.catalog.publish(RESHARDING);
    current.follow(RESHARDING, () -> lagging.reshardingCalls.get() > 0 && !current.runs(FALLBACK));
  }

  @Test
  void aLaggingSupervisorIsReplacedQuicklyWhileWritesAreBlocked() {
    var migrating =
        after(
            RESHARDING,
            new CatalogCommand.SetReplicaStates(
                COLLECTION_ID,
                List.of(new ShardId(1)),
                new PeerId(1),
                ReplicaState.PARTIAL,
                ACTIVE));
    var resharding = Objects.requireNonNull(entry(migrating).resharding());
    var handingOver =
        after(
            migrating,
            new CatalogCommand.AdvanceResharding(
                COLLECTION_ID,
                resharding.number(),
                resharding.since(),
                ReshardingStage.HANDING_OVER));
    var lagging = new Member(RESHARDING, LONG);
    lagging.region.wake(COLLECTION_ID, RESHARDING.index()).toCompletableFuture().join();
    var current = new Member(handingOver, LONG);

    current.follow(handingOver, () -> current.runs(FALLBACK));

    assertThat(lagging.runs(ENTITY)).isTrue();
  }

  private static CatalogState startResharding(CatalogState state) {
    return after(
        state,
        CatalogFixtures.reshard(COLLECTION_ID, new UUID(5, 6), true, null, List.of(new PeerId(1))));
  }

  /** A member of the control cluster whose workflows count their calls and never finish. */
  private final class Member {
    final AtomicInteger recoveries = new AtomicInteger();
    final AtomicInteger reshardingCalls = new AtomicInteger();
    final ActorSystem<Void> system = system();
    final Cluster cluster = Cluster.get(system);
    final Catalog catalog;
    final CollectionSupervisorShardRegion region;
    final ActorRef<CatalogState> coordinator;

    Member(CatalogState state, Duration idleTimeout) {
      members.add(this);
      catalog = new Catalog(state, SystemScheduler.INSTANCE);
      var recovery =
          new RecoveryScheduler.Dependencies(
              () -> ShardTransferSettings.DEFAULT,
              _ -> Optional.of(Duration.ZERO),
              (_, _) -> true,
              _ -> List.of(),
              _ -> pending(recoveries),
              System::nanoTime,
              (_, _) -> false);
      var resharding =
          (ReshardingClusterClient)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {ReshardingClusterClient.class},
                  (_, _, _) -> pending(reshardingCalls));
      region =
          new CollectionSupervisorShardRegion(
              system,
              new CollectionSupervisor.Dependencies(
                  catalog,
                  List.of(
                      RecoveryScheduler.supervised(recovery), ReshardingJob.supervised(resharding)),
                  recovery.nanoTime(),
                  idleTimeout));
      coordinator =
          system.systemActorOf(
              Behaviors.setup(context -> {
                var supervisors = new CollectionSupervisorKeepAlive(context, region);
                return Behaviors.<CatalogState>receiveMessage(next -> {
                  supervisors.follow(next);
                  return Behaviors.same();
                });
              }),
              "coordinator",
              Props.empty());
      cluster.join(members.getFirst().cluster.selfAddress());
      await(() -> cluster.selfMember().status().equals(MemberStatus.up()));
    }

    /** Acts as the coordinator's host until the condition holds. */
    void follow(CatalogState state, BooleanSupplier until) {
      await(() -> {
        coordinator.tell(state);
        return until.getAsBoolean();
      });
    }

    boolean runs(String path) {
      return below(((ExtendedActorSystem) system.classicSystem()).systemGuardian())
          .anyMatch(actor -> actor.path().toString().matches(path));
    }
  }

  private static CompletableFuture<Boolean> pending(AtomicInteger calls) {
    calls.incrementAndGet();
    return new CompletableFuture<>();
  }

  private static Stream<org.apache.pekko.actor.ActorRef> below(
      org.apache.pekko.actor.ActorRef parent) {
    return parent instanceof ActorRefWithCell actor
        ? CollectionConverters.asJavaCollection(actor.children()).stream()
            .flatMap(child -> Stream.concat(Stream.of(child), below(child)))
        : Stream.empty();
  }

  private static ActorSystem<Void> system() {
    var trusted = new ArrayList<>(CollectionSupervisorShardRegion.REMOTE_PATHS);
    trusted.addAll(List.of("/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver"));
    var config =
        ConfigFactory.parseString(
                """
                pekko.actor.provider = cluster
                pekko.remote.artery.untrusted-mode = on
                pekko.cluster {
                  gossip-interval = 50ms
                  leader-actions-interval = 50ms
                  unreachable-nodes-reaper-interval = 50ms
                  failure-detector.heartbeat-interval = 100ms
                  failure-detector.acceptable-heartbeat-pause = 500ms
                  sharding.rebalance-interval = 1h
                  sharding.updating-state-timeout = 500ms
                }
                """)
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of("pekko.remote.artery.trusted-selection-paths", trusted)))
            .withFallback(TestPeer.remoting(0))
            .withFallback(
                ConfigFactory.load().getConfig(CollectionSupervisorShardRegion.CONFIG_PATH))
            .withFallback(ConfigFactory.load());
    return ActorSystem.create(Behaviors.empty(), "sampo-control", config);
  }
}
