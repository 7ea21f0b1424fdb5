package io.sampo.cluster.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.catalog.Allocations;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommandDecision;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.ShardKeyPlacementRules;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.job.ClockedScheduler;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.membership.DiskSpaceReport;
import io.sampo.cluster.control.membership.ReplicaLoadReport;
import io.sampo.cluster.control.membership.StoreHandover;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.raft.MemberId;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.transfer.model.TransferMethod;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the balancer on real metadata with a fake clock. Transfers finish between balancer passes.
 */
class BalancerTest {
  private static final UUID CLUSTER = new UUID(9, 9);
  private static final UUID LIFE = new UUID(1, 2);
  private static final PeerId SECOND = new PeerId(2);
  private static final Duration GRACE = Duration.ofMinutes(10);

  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine state = new MetadataStateMachine(new MemoryStore(), metadata);
  private final Set<PeerId> here = new HashSet<>();
  private final Set<PeerId> starting = new HashSet<>();
  private final Set<PeerId> reporting = new HashSet<>();
  private final Set<PeerId> full = new HashSet<>();
  private final Map<PeerId, DiskSpaceReport> disks = new HashMap<>();
  private final List<CatalogCommand> done = new ArrayList<>();

  private long index;
  private long commands;
  private long nanos;
  private long shardBytes;
  private long maxShardBytes;

  /** If set, the reports that the peers return instead of the simulated ones. */
  private @Nullable List<ReplicaLoadReport> reports;

  private int measurements;

  /** The bytes that the balancer has allocated in its passes, with its commands. */
  private long roundBytes;

  private final List<ShardSplit> splits = new ArrayList<>();

  /** Simulated search load of each replica in bytes per second, by shard id. */
  private final Map<Integer, Long> traffic = new HashMap<>();

  private final Map<Integer, Long> searched = new HashMap<>();

  private void log(RaftLogOperation operation) {
    state.apply(++index, RaftLogEntryCodec.write(operation));
  }

  @BeforeEach
  void fourPeers() {
    log(new RaftLogOperation.Acquire(null, CLUSTER));
    LongStream.rangeClosed(1, 4).forEach(this::comes);
  }

  private void comes(long peer) {
    var member = MemberId.of(new PeerId(peer), 0).value();
    log(
        new RaftLogOperation.Announce(
            new PeerRegistry.Peer(member, "http://127.0.0.1:" + peer, "1", new UUID(0, peer))));
    here.add(new PeerId(peer));
  }

  private CompletionStage<Boolean> execute(CatalogCommand command) {
    var catalog = metadata.catalog().state();
    var change =
        ShardKeyPlacementRules.record(
                catalog, command, CatalogStateMachine.decide(catalog, command, Long.MAX_VALUE))
            .change(new UUID(8, ++commands));
    var rejection = change.outcome().refusal();
    if (rejection != null) {
      return CompletableFuture.failedStage(new RejectedException(rejection));
    }
    var head = metadata.state().journal();
    log(
        new RaftLogOperation.Append(
            head.fencingToken(), CLUSTER, head.sequence(), List.of(change)));
    done.add(command);
    return CompletableFuture.completedStage(true);
  }

  private Set<PeerId> members() {
    return metadata.state().peers().known().keySet().stream()
        .map(PeerId::new)
        .collect(Collectors.toSet());
  }

  private Balancer balancer(BalanceMode auto) {
    return new Balancer(
        new Balancer.Dependencies(
            new PeerId(1),
            NodeConfig.DEFAULTS
                .with(ClusterKeys.BALANCE_MODE, auto)
                .with(ClusterKeys.RECOVERY_GRACE, GRACE),
            metadata,
            here::contains,
            peer -> !full.contains(peer),
            peer -> CompletableFuture.completedStage(!starting.contains(peer)),
            () -> new RaftVoterLiveness(members(), here),
            () -> false,
            reporting::contains,
            this::execute,
            () -> CompletableFuture.completedStage(uses()),
            () -> Map.copyOf(disks),
            new ShardSplitter(
                maxShardBytes, (_, split) -> CompletableFuture.completedStage(splits.add(split))),
            new ClockedScheduler(() -> nanos),
            Runnable::run));
  }

  /** Creates a collection with replication factor 2 and all replicas on peers 1 and 2. */
  private void collection(int shards) {
    collection(shards, 2);
  }

  private void collection(int shards, long secondPeer) {
    var placement = new HashMap<ShardId, List<PeerId>>();
    for (int shard = 0; shard < shards; shard++) {
      placement.put(new ShardId(shard), List.of(new PeerId(1), new PeerId(secondPeer)));
    }
    execute(
        new CatalogCommand.CreateCollection(
            "c",
            LIFE,
            MetadataFixtures.collection("c", null).config(),
            placement,
            ReplicaState.ACTIVE));
    factor(2);
  }

  private void factor(int factor) {
    var params = new CollectionDiff.ParamsDiff(factor, null, null, null, null, null, null);
    execute(
        new CatalogCommand.UpdateCollection(
            "c", new CollectionDiff(null, null, null, null, params, null, null, null, null)));
  }

  /** Runs {@code times} balancer passes one second apart, and finishes transfers between them. */
  private void look(Balancer balancer, int times) {
    for (int i = 0; i < times; i++) {
      nanos += Duration.ofSeconds(1).toNanos();
      traffic.forEach((shard, bytes) -> searched.merge(shard, bytes, Long::sum));
      roundBytes += allocatedBy(balancer);
      var entry = metadata.catalog().state().collections().get("c");
      if (entry != null) {
        entry.transfers().stream()
            .filter(it -> !starting.contains(new PeerId(it.to())))
            .forEach(it -> {
              execute(new CatalogCommand.OpenTransfer(LIFE, it.number()));
              execute(new CatalogCommand.FinishTransfer(LIFE, it.number()));
            });
      }
    }
  }

  private List<Set<Long>> replicas() {
    return metadata.catalog().state().resolve("c").orElseThrow().shards().values().stream()
        .map(Map::keySet)
        .toList();
  }

  private void listens(long peer) {
    execute(BalancerState.set(new PeerId(peer), new BalancerState.PeerAttributes("", true)));
    var shards = metadata.catalog().state().require("c").shardIds();
    execute(
        new CatalogCommand.SetReplicaStates(
            LIFE, shards, new PeerId(peer), ReplicaState.ACTIVE, ReplicaState.LISTENER));
  }

  @Test
  void aShardThatReliesOnAListenerGetsOneMoreReplica() {
    collection(2);
    listens(2);
    here.remove(new PeerId(4));

    look(balancer(BalanceMode.PLAN), 30);
    assertThat(replicas()).containsOnly(Set.of(1L, 2L, 3L));

    here.add(new PeerId(4));
    look(balancer(BalanceMode.ON), 30);
    assertThat(replicas()).allSatisfy(peers -> assertThat(peers).hasSize(3).contains(2L));
  }

  @Test
  void aListenersReplicasAreKeptWhileItIsLostAndOnlyDroppedByADrain() {
    collection(2);
    factor(1);
    listens(2);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    here.remove(new PeerId(2));
    look(balancer, 700);
    assertThat(replicas()).containsOnly(Set.of(1L, 2L));

    execute(BalancerState.drain(new PeerId(2), true));
    look(balancer, 30);
    assertThat(replicas()).containsOnly(Set.of(1L));
    assertThat(members()).doesNotContain(new PeerId(2));
  }

  @Test
  void aShardKeyLeavesItsPlacementOnlyWhileNoListedPeerCanHoldIt() {
    var config = ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM).config();
    execute(new CatalogCommand.CreateCollection("c", LIFE, config, Map.of(), ReplicaState.ACTIVE));
    var listed = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    execute(
        new CatalogCommand.CreateShardKey(
            "c",
            ShardKeyFixtures.A,
            Collections.nCopies(6, listed.subList(0, 2)),
            ReplicaState.ACTIVE,
            false,
            listed,
            null));
    var balancer = balancer(BalanceMode.ON);
    look(balancer, 60);
    assertThat(hosts()).as("balanced").containsExactlyInAnyOrder(1L, 2L, 3L);

    here.remove(new PeerId(3));
    look(balancer, 700);
    assertThat(replicas()).as("rebuilt").containsOnly(Set.of(1L, 2L));

    here.remove(new PeerId(2));
    look(balancer, 700);
    assertThat(replicas()).as("without a listed peer").containsOnly(Set.of(1L, 4L));

    here.add(new PeerId(3));
    look(balancer, 60);
    assertThat(replicas()).as("back").containsOnly(Set.of(1L, 3L));
  }

  @Test
  void aShardKeyThatIsPlacedOnAListenerAloneStaysThere() {
    var listener = List.of(new PeerId(2));
    execute(BalancerState.set(new PeerId(2), new BalancerState.PeerAttributes("", true)));
    var config = ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM).config();
    execute(new CatalogCommand.CreateCollection("c", LIFE, config, Map.of(), ReplicaState.ACTIVE));
    execute(
        new CatalogCommand.CreateShardKey(
            "c",
            ShardKeyFixtures.A,
            List.of(listener),
            ReplicaState.ACTIVE,
            false,
            listener,
            null));

    look(balancer(BalanceMode.ON), 30);

    assertThat(replicas()).containsExactly(Set.of(2L));
  }

  /** Creates a collection as a single peer does if nobody names a factor. */
  private void unsetFactor(@Nullable ShardingMethod method, Map<ShardId, List<PeerId>> placement) {
    var params =
        new CollectionParams(
            VectorsConfig.NONE,
            Map.of(),
            1,
            method,
            1,
            1,
            null,
            null,
            true,
            null,
            null,
            null,
            CollectionParams.FactorSource.DEFAULT);
    var config =
        new CollectionConfig(
            params,
            HnswConfig.DEFAULTS,
            OptimizersConfig.DEFAULTS,
            WalConfig.DEFAULTS,
            null,
            null,
            null,
            null);
    execute(new CatalogCommand.CreateCollection("c", LIFE, config, placement, ReplicaState.ACTIVE));
  }

  private int factor() {
    return metadata.catalog().state().require("c").config().params().replicationFactor();
  }

  @Test
  void anUnsetFactorFollowsTheClusterAndAnExplicitOneStays() {
    unsetFactor(null, Map.of(new ShardId(0), List.of(new PeerId(1))));
    here.retainAll(Set.of(new PeerId(1)));
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 30);
    assertThat(factor()).isEqualTo(1);

    here.addAll(members());
    look(balancer, 30);
    assertThat(factor()).isEqualTo(2);
    assertThat(replicas()).singleElement().satisfies(peers -> assertThat(peers).hasSize(2));

    factor(1);
    look(balancer, 30);
    assertThat(factor()).isEqualTo(1);
    assertThat(replicas()).singleElement().satisfies(peers -> assertThat(peers).hasSize(1));
  }

  @Test
  void aShardKeyFollowsAnUnsetFactorUnlessItHasItsOwnOrAwaitsItsPoints() {
    unsetFactor(ShardingMethod.CUSTOM, Map.of());
    var first = List.of(List.of(new PeerId(1)));
    execute(
        new CatalogCommand.CreateShardKey("c", new ShardKey.Num(1), first, ReplicaState.ACTIVE));
    execute(
        new CatalogCommand.CreateShardKey(
            "c", new ShardKey.Num(2), first, ReplicaState.ACTIVE, false, null, 1));
    execute(
        new CatalogCommand.CreateShardKey("c", new ShardKey.Num(3), first, ReplicaState.PARTIAL));

    look(balancer(BalanceMode.PLAN), 30);

    assertThat(replicas()).map(Set::size).containsExactly(2, 1, 1);
  }

  @Test
  void aReplicaThatAnOperatorHasDroppedIsNotAddedAgain() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);

    execute(new CatalogCommand.DropReplica(LIFE, new ShardId(0), SECOND));
    look(balancer, 30);
    assertThat(replicas()).map(Set::size).containsExactly(1, 2);

    look(balancer(BalanceMode.ON), 30);
    assertThat(replicas()).map(Set::size).containsExactly(2, 2);
    assertThat(BalancerState.of(metadata.catalog().state().keys()).dropped()).isEmpty();
  }

  private Set<Long> hosts() {
    return metadata.catalog().state().hostingPeers();
  }

  @Test
  void aRoundAfterAChangeOfAHealthyClusterDoesNotVisitItsShards() {
    int shards = 5000;
    collection(shards);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    long bytes = Allocations.of(() -> execute(new CatalogCommand.SetKey("k", "1")));

    long withRound =
        Allocations.of(() -> {
          execute(new CatalogCommand.SetKey("k", "1"));
          look(balancer, 1);
        });

    assertThat(withRound - bytes).isLessThan(8L * shards);
  }

  @Test
  void replicasOfALostPeerAreReplacedOnlyIfTheBalancerMayAct() {
    collection(3);
    var first = balancer(BalanceMode.PLAN);
    look(first, 10);
    here.remove(new PeerId(2));
    look(first, 590);
    assertThat(replicas()).as("within the grace").containsOnly(Set.of(1L, 2L));

    look(first, 13);
    assertThat(replicas()).as("in the middle").contains(Set.of(1L, 2L));
    here.add(new PeerId(2)); // the lost peer returns after its replicas were replaced
    look(balancer(BalanceMode.PLAN), 30);

    assertThat(replicas()).allSatisfy(peers -> assertThat(peers).hasSize(2));
    assertThat(metadata.catalog().state().keys()).as("orders that are left").isEmpty();
  }

  private void missesWrite(int shard) {
    execute(
        new CatalogCommand.SetReplicaStates(
            LIFE, List.of(new ShardId(shard)), SECOND, ReplicaState.ACTIVE, ReplicaState.DEAD));
  }

  private void restartSecond(Balancer balancer, int downSeconds, int upSeconds) {
    here.remove(SECOND);
    look(balancer, downSeconds);
    here.add(SECOND);
    look(balancer, upSeconds);
  }

  /** Runs a recovery of shard 0 on the second peer, which fails after that time. */
  private void failRecovery(Balancer balancer, int seconds) {
    starting.add(SECOND);
    execute(new CatalogCommand.RecoverReplica(LIFE, new ShardId(0), new PeerId(1), SECOND, null));
    long number = metadata.catalog().state().index();
    look(balancer, seconds);
    execute(new CatalogCommand.AbortTransfer(LIFE, number, "failed"));
  }

  private void assertOnlyFirstShardIsRebuilt() {
    assertThat(replicas().getFirst()).hasSize(2).doesNotContain(2L);
    assertThat(replicas().getLast()).containsOnly(1L, 2L);
    assertThat(metadata.catalog().state().keys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30, 59})
  void aPeerThatNeverGetsReadyLosesItsReplicasEvenWithoutWrites(int upSeconds) {
    collection(3);
    var balancer = balancer(BalanceMode.PLAN);
    starting.add(SECOND);
    for (int minute = 0; minute < 13; minute++) {
      if (minute <= 10) {
        assertThat(held(2)).as("within the grace").isEqualTo(3);
      }
      restartSecond(balancer, 60 - upSeconds, upSeconds);
    }

    assertThat(replicas()).allMatch(peers -> peers.size() == 2 && !peers.contains(2L));
    assertThat(metadata.catalog().state().keys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatStaysDeadIsRebuiltHoweverOftenPeersRestart(boolean coordinatorRestarts) {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    missesWrite(0);
    for (int round = 0; round < 6; round++) {
      restartSecond(coordinatorRestarts ? balancer(BalanceMode.PLAN) : balancer, 130, 10);
    }

    assertOnlyFirstShardIsRebuilt();
  }

  @Test
  void aRestartOfTheCoordinatorDoesNotRenewTheGrace() {
    collection(2);
    here.remove(SECOND);
    look(balancer(BalanceMode.PLAN), 500);
    var restarted = balancer(BalanceMode.PLAN);

    look(restarted, 90);
    assertThat(held(2)).isEqualTo(2);
    look(restarted, 60);
    assertThat(held(2)).isZero();
  }

  @Test
  void aReplicaWhoseRecoveriesFailWithoutAPauseIsRebuilt() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    missesWrite(0);
    for (int minute = 0; minute < 12; minute++) {
      failRecovery(balancer, 60);
      while (balancer.awaitsRebuild(new ReplicaId(LIFE, new ShardId(0)), SECOND)) {
        look(balancer, 1);
      }
    }

    assertOnlyFirstShardIsRebuilt();
  }

  @Test
  void aLongRecoveryAndItsQueueSurviveARollingRestart() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    missesWrite(0);
    missesWrite(1);
    restartSecond(balancer, 300, 0);

    failRecovery(balancer, 3600);
    restartSecond(balancer, 60, 5);
    failRecovery(balancer, 60);
    look(balancer, 3600);

    assertThat(replicas()).containsOnly(Set.of(1L, 2L));
  }

  @Test
  void aPeerThatIsUnreadyForHoursBetweenRestartsKeepsItsActiveReplicas() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    starting.add(SECOND);
    for (int round = 0; round < 3; round++) {
      restartSecond(balancer, 30, 3600);
    }

    assertThat(replicas()).containsOnly(Set.of(1L, 2L));
  }

  @Test
  void aPeerThatGetsReadyHasItsWholeGraceAgain() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    for (int round = 0; round < 3; round++) {
      restartSecond(balancer, 590, 2);
    }

    assertThat(replicas()).containsOnly(Set.of(1L, 2L));
    assertThat(metadata.catalog().state().keys()).isEmpty();
  }

  @Test
  void onlyTheDeadReplicasOfAFullPeerAreReplacedAfterTheGrace() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    full.addAll(List.of(new PeerId(2), new PeerId(3)));
    execute(
        new CatalogCommand.SetReplicaStates(
            LIFE, List.of(new ShardId(0)), new PeerId(2), ReplicaState.ACTIVE, ReplicaState.DEAD));
    look(balancer, 590);
    assertThat(replicas()).as("within the grace").containsOnly(Set.of(1L, 2L));

    look(balancer, 30);
    assertThat(replicas()).containsExactly(Set.of(1L, 4L), Set.of(1L, 2L));

    done.clear();
    look(balancer, 30);
    assertThat(done).as("commands once it is done").isEmpty();
  }

  @Test
  void aPeerThatComesBackWithAnEmptyDiskGetsItsShare() {
    collection(3);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);

    execute(balancer.replacement(new PeerId(2)).orElseThrow());
    execute(new CatalogCommand.RemovePeer(new PeerId(2), true));
    look(balancer, 3);
    comes(5);
    look(balancer, 5);
    assertThat(replicas())
        .as("nobody else is awaited")
        .allMatch(peers -> peers.stream().filter(peer -> peer != 2).count() == 2);
    look(balancer, 15);

    assertThat(held(5)).isOne();
  }

  @Test
  void aReplicaThatIsGivenToAPeerThatHasJustLeftIsMadeElsewhere() {
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);

    execute(new CatalogCommand.RemovePeer(new PeerId(2), false));
    collection(1);
    look(balancer, 20);

    assertThat(replicas().getFirst()).hasSize(2).doesNotContain(2L);
  }

  @Test
  void lostReplicasAreReplacedWhileAReshardingWaitsForThem() {
    collection(2);
    execute(CatalogFixtures.reshard(LIFE, CLUSTER, false, null, List.of(new PeerId(1))));
    here.remove(new PeerId(2));

    look(balancer(BalanceMode.PLAN), 630);

    assertThat(replicas()).allMatch(peers -> peers.size() == 2 && !peers.contains(2L));
  }

  @ParameterizedTest
  @EnumSource(BalanceMode.class)
  void aPeerThatIsDownIsDrainedWhileAReshardingWaitsForIt(BalanceMode mode) {
    collection(2);
    execute(CatalogFixtures.reshard(LIFE, CLUSTER, false, null, List.of(new PeerId(1))));
    here.remove(new PeerId(2));
    var balancer = balancer(mode);

    balancer.drain(new PeerId(2), Duration.ZERO).toCompletableFuture().join();
    look(balancer, 30);

    assertThat(replicas()).allMatch(peers -> peers.size() == 2 && !peers.contains(2L));
    assertThat(members()).doesNotContain(new PeerId(2));
  }

  @Test
  void byDefaultThePlanIsReportedButNothingMoves() {
    collection(4);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 20);
    assertThat(replicas()).containsOnly(Set.of(1L, 2L));
    var report = balancer.report().toCompletableFuture().join();
    assertThat(report.steps()).hasSize(4).noneMatch(BalanceReport.Step::automatic);

    balancer.change(BalanceMode.ON).toCompletableFuture().join();
    look(balancer, 20);
    assertThat(LongStream.rangeClosed(1, 4).map(this::held)).containsOnly(2L);
    balancer.change(null).toCompletableFuture().join();
    assertThat(metadata.catalog().state().keys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 4})
  void theReportNamesAPeerThatIsDownUntilItIsSteadyOrLost(long peer) {
    collection(4);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 20);
    assertThat(awaitedPeers(balancer)).isEmpty();

    here.remove(new PeerId(peer));
    look(balancer, 20);
    assertThat(awaitedPeers(balancer)).containsExactly(peer);
    here.add(new PeerId(peer));
    assertThat(awaitedPeers(balancer)).containsExactly(peer);
    look(balancer, 20);
    assertThat(awaitedPeers(balancer)).isEmpty();

    here.remove(new PeerId(peer));
    look(balancer, (int) GRACE.toSeconds() + 20);
    assertThat(awaitedPeers(balancer)).isEmpty();
  }

  private static List<Long> awaitedPeers(Balancer balancer) {
    return balancer.report().toCompletableFuture().join().awaitedPeers();
  }

  @Test
  void replicasLeaveAPeerThatIsLowOnSpaceOnlyInModeOn() {
    collection(2);
    here.removeAll(List.of(new PeerId(4)));
    traffic.putAll(Map.of(0, 0L, 1, 0L));
    shardBytes = 1 << 20;
    disks.put(new PeerId(2), new DiskSpaceReport(5L << 30, 100L << 30));
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 100);
    assertThat(balancer.report().toCompletableFuture().join().steps())
        .hasSize(2)
        .allMatch(step -> !step.automatic() && step.toString().contains("low on disk space"));
    assertThat(replicas()).containsOnly(Set.of(1L, 2L));

    balancer.change(BalanceMode.ON).toCompletableFuture().join();
    look(balancer, 100);

    assertThat(replicas()).containsOnly(Set.of(1L, 3L));
  }

  @Test
  void aLostReplicaIsRebuiltOnlyWhereItLeavesRoom() {
    collection(2);
    traffic.putAll(Map.of(0, 0L, 1, 0L));
    shardBytes = 1L << 30;
    disks.put(new PeerId(3), new DiskSpaceReport(11L << 30, 100L << 30));
    var balancer = balancer(BalanceMode.OFF);
    look(balancer, 10);

    here.remove(new PeerId(2));
    look(balancer, 640);

    assertThat(replicas()).containsOnly(Set.of(1L, 4L));
  }

  private List<ReplicaLoadReport> uses() {
    measurements++;
    if (reports != null) {
      return reports;
    }
    var uses = new ArrayList<ReplicaLoadReport>();
    searched.forEach((shard, bytes) ->
        replicas()
            .get(shard)
            .forEach(peer ->
                uses.add(
                    new ReplicaLoadReport(
                        new ReplicaId(LIFE, new ShardId(shard)),
                        new PeerId(peer),
                        shardBytes,
                        bytes))));
    return uses;
  }

  @Test
  void shardsThatAreSearchedMuchMoveApartAndStayThere() {
    collection(8);
    var balancer = balancer(BalanceMode.ON);
    look(balancer, 60);
    var even = replicas();
    var hot =
        IntStream.range(0, 8)
            .filter(shard -> even.get(shard).contains(1L))
            .limit(2)
            .boxed()
            .toList();
    hot.forEach(shard -> traffic.put(shard, 100L << 20));

    look(balancer, 60);
    assertThat(replicas()).as("after a burst").isEqualTo(even);
    look(balancer, 1800);
    assertThat(replicas().get(hot.getFirst()))
        .doesNotContainAnyElementsOf(replicas().get(hot.getLast()));
    assertThat(LongStream.rangeClosed(1, 4).map(this::held)).containsOnly(4L);

    done.clear();
    var random = new Random(1);
    for (int turn = 0; turn < 20; turn++) {
      for (int shard = 0; shard < 8; shard++) {
        traffic.put(shard, ((hot.contains(shard) ? 100L : 0) + random.nextLong(10)) << 20);
      }
      look(balancer, 600);
    }
    assertThat(done).as("moves for noise").isEmpty();
  }

  @Test
  void replicasOfAShardGoToDifferentZones() {
    collection(4);
    for (long peer = 1; peer <= 4; peer++) {
      var zone = peer <= 2 ? "north" : "south";
      execute(BalancerState.set(new PeerId(peer), new BalancerState.PeerAttributes(zone, false)));
    }
    look(balancer(BalanceMode.ON), 30);
    assertThat(replicas())
        .allSatisfy(peers -> assertThat(peers).filteredOn(peer -> peer <= 2).hasSize(1));
  }

  @Test
  void listenersNeitherGetNorGiveReplicas() {
    collection(4);
    execute(BalancerState.set(new PeerId(3), new BalancerState.PeerAttributes("", true)));
    look(balancer(BalanceMode.ON), 30);
    assertThat(held(3)).isZero();
    assertThat(held(4)).isPositive();
  }

  private long held(long peer) {
    return replicas().stream().filter(peers -> peers.contains(peer)).count();
  }

  @Test
  void aChangedFactorIsCarriedOutOnceAndLaterReplicasAreLeftAlone() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    factor(3);
    look(balancer, 20);
    assertThat(replicas()).allMatch(peers -> peers.size() == 3);
    factor(1);
    look(balancer, 20);
    assertThat(replicas()).allMatch(peers -> peers.size() == 1);

    long from = replicas().getFirst().iterator().next();
    long to = from % 4 + 1;
    execute(
        new CatalogCommand.StartTransfer(
            LIFE, new ShardId(0), new PeerId(from), new PeerId(to), true, TransferMethod.SNAPSHOT));
    look(balancer, 20);
    assertThat(replicas().getFirst()).as("one that an operator added").hasSize(2);
  }

  @Test
  void aFactorThatChangesAgainMeanwhileIsCarriedOut() {
    collection(2);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    factor(3);
    look(balancer, 1);

    factor(4);
    execute(new CatalogCommand.SetKey("unrelated", "1"));
    look(balancer, 30);

    assertThat(replicas()).allMatch(peers -> peers.size() == 4);
  }

  @Test
  void aPeerIsEmptiedAndThenRemovedAndItsKeysWithIt() {
    collection(3);
    var balancer = balancer(BalanceMode.OFF);
    look(balancer, 10);
    var drained = balancer.drain(new PeerId(2), Duration.ofHours(1)).toCompletableFuture();
    look(balancer, 10);
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 3L, 4L);
    assertThat(replicas()).allMatch(peers -> peers.size() == 2 && !peers.contains(2L));
    assertThat(drained.join()).isTrue();
    assertThat(balancer.drain(new PeerId(2), null).toCompletableFuture().join())
        .as("asked again")
        .isTrue();
    look(balancer, 2);
    assertThat(metadata.catalog().state().keys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drainingAPeerThatIsDownKeepsTheNumberOfReplicas(boolean isMoving) {
    collection(3);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    if (isMoving) {
      execute(
          new CatalogCommand.StartTransfer(
              LIFE, new ShardId(0), new PeerId(1), new PeerId(3), false, TransferMethod.SNAPSHOT));
    }
    here.remove(new PeerId(2));

    balancer.drain(new PeerId(2), Duration.ZERO).toCompletableFuture().join();
    look(balancer, 30);

    assertThat(replicas()).allMatch(peers -> peers.size() == 2 && !peers.contains(2L));
    assertThat(metadata.catalog().state().keys()).isEmpty();
  }

  @Test
  void aDrainAwaitsTheBackupsOfAPeerThatHandsThemOverAlthoughOthersAreOlder() {
    reporting.add(SECOND);
    var balancer = balancer(BalanceMode.OFF);
    execute(BalancerState.drain(SECOND, true));
    execute(BalancerState.drain(new PeerId(3), true));
    look(balancer, 10);
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 2L, 4L);

    execute(StoreHandover.set(SECOND, StoreHandover.DONE));
    look(balancer, 10);
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 4L);
  }

  @Test
  void aDrainThatWouldLoseTheMajorityIsRejected() {
    execute(new CatalogCommand.RemovePeer(new PeerId(4), false));
    here.remove(new PeerId(3));
    var balancer = balancer(BalanceMode.OFF);
    assertThatThrownBy(
            () -> balancer.drain(new PeerId(2), Duration.ZERO).toCompletableFuture().join())
        .hasMessageContaining("no majority of the remaining voters is up");
    balancer.drain(new PeerId(3), Duration.ZERO).toCompletableFuture().join();
    look(balancer, 3);
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 2L);
  }

  @Test
  void aDrainedPeerStaysWhileTheMajorityNeedsIt() {
    var balancer = balancer(BalanceMode.OFF);
    balancer.drain(new PeerId(2), Duration.ZERO).toCompletableFuture().join();
    balancer.drain(new PeerId(3), Duration.ZERO).toCompletableFuture().join();
    here.remove(new PeerId(4));
    look(balancer, 5);
    assertThat(members()).hasSize(3);
    here.add(new PeerId(4));
    look(balancer, 1);
    assertThat(metadata.state().peers().known()).containsOnlyKeys(1L, 4L);
  }

  @Test
  void aLeavingPeerIsReportedAsDrainingAndCannotBeKept() {
    var balancer = balancer(BalanceMode.OFF);
    var started =
        new CatalogCommandDecision(
            List.of(new CatalogEvent.PeerRemovalStarted(1, 2)), true, Optional.empty());
    log(new RaftLogOperation.Append(1, CLUSTER, 0, List.of(started.change(LIFE))));

    assertThat(balancer.report().toCompletableFuture().join().draining())
        .containsExactly(new BalanceReport.Drain(2, 0, null));
    assertThatThrownBy(() -> balancer.cancelDrain(new PeerId(2)).toCompletableFuture().join())
        .hasMessageContaining("peer 2 is already leaving");
    look(balancer, 3);
    assertThat(done).isEmpty();
  }

  @Test
  void theLastPeerCannotBeDrained() {
    var balancer = balancer(BalanceMode.OFF);
    for (long peer = 2; peer <= 4; peer++) {
      execute(BalancerState.drain(new PeerId(peer), true));
    }
    assertThatThrownBy(() -> balancer.drain(new PeerId(1), null).toCompletableFuture().join())
        .hasMessageContaining("Cannot empty peer 1: no other peer would stay in the cluster");
    assertThat(balancer.cancelDrain(new PeerId(3)).toCompletableFuture().join()).isTrue();
    assertThat(BalancerState.of(metadata.catalog().state().keys()).draining())
        .containsExactlyInAnyOrder(new PeerId(2), new PeerId(4));
  }

  @Test
  void metadataKeysFromClientsDoNotControlTheBalancer() {
    collection(1);
    for (var key :
        List.of(
            "sampo/balance",
            "sampo/drain/x",
            "sampo/peer/1",
            "sampo/replicas/" + LIFE,
            "sampo/replicas/7")) {
      for (var json : List.of("{\"a\": {\"b\": 1}}", "[1]", "\"on and on\"", "-1")) {
        execute(new CatalogCommand.SetKey(key, json));
        var balancer = balancer(BalanceMode.PLAN);
        look(balancer, 2);
        assertThat(replicas()).containsExactly(Set.of(1L, 2L));
        assertThat(balancer.report().toCompletableFuture().join().steps())
            .extracting(BalanceReport.Step::action)
            .doesNotContain("drop_replica");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"OFF, 0, 0", "PLAN, 1, 0", "ON, 1, 1"})
  void theModeDecidesWhetherASplitIsProposedAndStarted(
      BalanceMode mode, int proposed, int started) {
    collection(2);
    traffic.putAll(Map.of(0, 0L, 1, 0L));
    shardBytes = 3000;
    maxShardBytes = 1000;
    var balancer = balancer(mode);

    look(balancer, 100);

    assertThat(balancer.report().toCompletableFuture().join().steps())
        .filteredOn(step -> step.action().equals("start_resharding"))
        .hasSize(proposed)
        .allMatch(split -> Objects.equals(split.shardNumber(), 8));
    assertThat(splits).hasSize(started);
  }

  @Test
  void aSplitWaitsForAPeerThatIsDownAndStopsAtTheShardLimit() {
    collection(3);
    traffic.put(0, 0L);
    shardBytes = 1 << 20;
    maxShardBytes = 1;
    here.remove(new PeerId(2));
    var balancer = balancer(BalanceMode.ON);
    look(balancer, 40);
    assertThat(splits).isEmpty();

    here.add(new PeerId(2));
    look(balancer, 40);
    assertThat(splits).extracting(ShardSplit::shardNumber).containsExactly(1024);
  }

  /** Makes the peers report that size for every replica that they have now. */
  private void reportSize(long bytes) {
    var all = new ArrayList<ReplicaLoadReport>();
    var replicas = replicas();
    for (int shard = 0; shard < replicas.size(); shard++) {
      for (long peer : replicas.get(shard)) {
        all.add(
            new ReplicaLoadReport(
                new ReplicaId(LIFE, new ShardId(shard)), new PeerId(peer), bytes, 0));
      }
    }
    reports = all;
  }

  /** Leaves peers 1 and 2, on which a collection is balanced. */
  private void twoPeers() {
    execute(new CatalogCommand.RemovePeer(new PeerId(3), false));
    execute(new CatalogCommand.RemovePeer(new PeerId(4), false));
  }

  /** Runs passes until the peer has that many replicas, and returns their number. */
  private int passesUntil(Balancer balancer, long peer, long replicas) {
    int passes = 0;
    for (; held(peer) < replicas && passes < 1000; passes++) {
      look(balancer, 1);
    }
    return passes;
  }

  @ParameterizedTest
  @CsvSource({"1000, 5, 11", "5000000, 160, 166"})
  void refillsAWipedPeerInBatchesIfItsShardsAreSmall(long bytes, int minPasses, int maxPasses) {
    twoPeers();
    collection(160);
    reportSize(bytes);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    assertThat(measurements).as("without work").isZero();

    execute(balancer.replacement(new PeerId(2)).orElseThrow());
    execute(new CatalogCommand.RemovePeer(new PeerId(2), true));
    comes(5);

    assertThat(passesUntil(balancer, 5, 160)).isBetween(minPasses, maxPasses);
    look(balancer, 1);
    assertThat(metadata.catalog().state().keys()).as("orders that are left").isEmpty();
  }

  @Test
  void movesSmallShardsToANewPeerInBatches() {
    twoPeers();
    collection(360);
    reportSize(1000);
    var balancer = balancer(BalanceMode.ON);
    look(balancer, 10);
    done.clear();
    comes(5);

    assertThat(passesUntil(balancer, 5, 239)).isLessThan(14);
    look(balancer, 100);
    assertThat(LongStream.of(1, 2, 5).map(this::held)).containsOnly(240L);
    assertThat(done)
        .filteredOn(CatalogCommand.StartTransfer.class::isInstance)
        .hasSizeLessThan(270);
  }

  @Test
  void doesNotDropAReplicaByAPlanThatAFailureHasOutdated() {
    twoPeers();
    collection(1000);
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    factor(1);
    look(balancer, 1);
    var agenda = new BalanceAgenda();
    agenda.plan(snapshot(), false, nanos);
    var planned = (BalanceStep.Drop) agenda.next(snapshot()).getFirst();
    var failed = planned.shard().shard();
    var other = new PeerId(3 - planned.peer().value());

    execute(
        new CatalogCommand.SetReplicaStates(
            LIFE, List.of(failed), other, ReplicaState.ACTIVE, ReplicaState.DEAD));

    assertThat(agenda.follow(snapshot(), nanos)).as("a new plan is due").isFalse();
    assertThat(agenda.next(snapshot())).isNotEmpty().doesNotContain(planned);
    assertThat(agenda.follow(snapshot(), nanos + Duration.ofSeconds(10).toNanos()))
        .as("later")
        .isTrue();
  }

  private BalancerClusterSnapshot snapshot() {
    var catalog = metadata.catalog().state();
    return new BalancerClusterSnapshot(
        catalog,
        BalancerState.of(catalog.keys()),
        members(),
        members(),
        Set.of(),
        members(),
        Set.of(),
        Map.of(),
        false,
        ShardLoadStats.UNKNOWN);
  }

  @Test
  @Tag("long")
  void refillingCostsTheSamePerShardForAnyNumberOfShards() {
    twoPeers();
    long few = refillBytesPerShard(2500, 2, 5);
    execute(new CatalogCommand.DeleteCollection("c"));
    execute(new CatalogCommand.RemovePeer(new PeerId(5), false));
    comes(6);

    assertThat(refillBytesPerShard(10_000, 6, 7)).isLessThan(few * 3 / 2);
  }

  private long refillBytesPerShard(int shards, long wiped, long successor) {
    collection(shards, wiped);
    reportSize(1000);
    nanos += Duration.ofHours(1).toNanos();
    var balancer = balancer(BalanceMode.PLAN);
    look(balancer, 10);
    execute(balancer.replacement(new PeerId(wiped)).orElseThrow());
    execute(new CatalogCommand.RemovePeer(new PeerId(wiped), true));
    comes(successor);
    roundBytes = 0;
    look(balancer, shards / ShardTransferSettings.BATCH_SIZE + 10);
    assertThat(held(successor)).isEqualTo(shards);
    return roundBytes / shards;
  }

  /** The last case has a target that no peer can meet, which stays in the metadata. */
  @ParameterizedTest
  @CsvSource({"OFF, 2", "PLAN, 2", "ON, 2", "PLAN, 3"})
  void neitherIdleRoundsNorANewShardVisitAllShards(BalanceMode mode, int factor) {
    int shards = 5000;
    twoPeers();
    collection(shards);
    reportSize(1000);
    maxShardBytes = 1 << 30;
    var balancer = balancer(mode);
    factor(factor);
    look(balancer, 110);

    assertThat(Allocations.of(() -> idleRound(balancer))).isLessThan(4L * shards);

    addShard(0);
    idleRound(balancer); // plans, because the last plan is old
    long bytes = 0;
    for (int i = 1; i <= 10; i++) {
      addShard(i);
      bytes += allocatedBy(balancer);
    }
    assertThat(bytes / 10).isLessThan(4L * shards);
  }

  private void addShard(int number) {
    var config = metadata.catalog().state().resolve("c").orElseThrow().config();
    var placement = Map.of(new ShardId(0), List.of(new PeerId(1), new PeerId(2)));
    execute(
        new CatalogCommand.CreateCollection(
            "d" + number, new UUID(7, number), config, placement, ReplicaState.ACTIVE));
  }

  /** Runs a round after so long that a measurement or a plan would be due. */
  private void idleRound(Balancer balancer) {
    nanos += Duration.ofHours(1).toNanos();
    balancer.act().toCompletableFuture().join();
  }

  private static long allocatedBy(Balancer balancer) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    balancer.act().toCompletableFuture().join();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
