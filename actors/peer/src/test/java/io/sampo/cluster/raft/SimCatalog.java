package io.sampo.cluster.raft;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.job.ClockedScheduler;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.control.ring.ReplicaPlacement;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.placement.balance.ShardSplitter;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The real catalog, placement and balancer for a {@link LargeClusterSimulation}. All peers share
 * this one copy. Shards hold no points, so a transfer ends in the round after it starts.
 */
final class SimCatalog {
  private static final int ZONES = 3;
  private static final int REPLICAS = 3;
  private static final int SHARDS_PER_COLLECTION = 50;
  private static final UUID WRITER = new UUID(15, 16);
  private static final NodeConfig CONFIG =
      NodeConfig.DEFAULTS
          .with(ClusterKeys.RECOVERY_GRACE, Duration.ofSeconds(10))
          .with(ClusterKeys.BALANCE_MAX_TRANSFERS, 50);

  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine machine =
      new MetadataStateMachine(new MemoryStore(), metadata);
  private final List<CatalogCommand> proposed = new ArrayList<>();
  private final Balancer balancer;
  private long commandCount;

  SimCatalog(List<MemberId> members, int shards, Predicate<PeerId> alive, LongSupplier nanoTime) {
    apply(new RaftLogOperation.Acquire(null, WRITER));
    members.forEach(this::register);
    var peers = members.stream().map(MemberId::peer).toList();
    for (int number = 0; number < shards / SHARDS_PER_COLLECTION; number++) {
      var placement =
          ReplicaPlacement.assign(
              SHARDS_PER_COLLECTION,
              REPLICAS,
              peers,
              BalancerState.zones(state().catalog()),
              number);
      execute(
          List.of(
              new CatalogCommand.CreateCollection(
                  "c" + number,
                  new UUID(1, number),
                  MetadataFixtures.collection("c", null).config(),
                  placement,
                  ReplicaState.ACTIVE)));
    }
    balancer =
        new Balancer(
            new Balancer.Dependencies(
                peers.getFirst(),
                CONFIG,
                metadata,
                alive,
                _ -> true,
                _ -> CompletableFuture.completedStage(true),
                () -> new RaftVoterLiveness(Set.of(), Set.of()),
                () -> false,
                _ -> false,
                command -> CompletableFuture.completedStage(proposed.add(command)),
                () -> CompletableFuture.completedStage(List.of()),
                Map::of,
                new ShardSplitter(0, (_, _) -> CompletableFuture.completedStage(false)),
                new ClockedScheduler(nanoTime),
                Runnable::run));
  }

  static String zone(PeerId peer) {
    return "zone-" + peer.value() % ZONES;
  }

  private void register(MemberId member) {
    apply(
        new RaftLogOperation.Announce(
            new PeerRegistry.Peer(member.value(), "http://peer-" + member, "1", WRITER)));
    execute(
        List.of(
            new CatalogCommand.SetKey(
                "sampo/peer/" + member, "{\"zone\":\"%s\"}".formatted(zone(member.peer())))));
  }

  ClusterState state() {
    return metadata.state();
  }

  /** Returns the commands that end the running transfers, and those of a balancing round. */
  List<CatalogCommand> nextCommands() {
    proposed.clear();
    for (var entry : state().catalog().collections().values()) {
      for (var transfer : entry.transfers()) {
        proposed.add(new CatalogCommand.OpenTransfer(entry.uuid(), transfer.number()));
        proposed.add(new CatalogCommand.FinishTransfer(entry.uuid(), transfer.number()));
      }
    }
    balancer.act().toCompletableFuture().join();
    return List.copyOf(proposed);
  }

  void execute(List<CatalogCommand> commands) {
    var catalog = state().catalog();
    var changes = new ArrayList<CatalogChange>();
    for (var command : commands) {
      changes.add(
          CatalogStateMachine.decide(catalog, command, Long.MAX_VALUE)
              .change(new UUID(2, ++commandCount)));
      catalog = CatalogStateMachine.evolve(catalog, changes.getLast());
    }
    var head = state().journal();
    apply(new RaftLogOperation.Append(head.fencingToken(), WRITER, head.sequence(), changes));
  }

  private void apply(RaftLogOperation operation) {
    machine.apply(machine.applied() + 1, RaftLogEntryCodec.write(operation));
  }

  /**
   * Counts the shards that have all their replicas Active and outside the zone. Fails if a shard
   * has lost more than the one replica that it had there.
   */
  int countRebuiltOutside(String lostZone) {
    int rebuilt = 0;
    for (var entry : state().catalog().collections().values()) {
      for (var replicas : entry.shards().values()) {
        long active =
            replicas.entrySet().stream()
                .filter(replica ->
                    replica.getValue().isActive()
                        && !zone(new PeerId(replica.getKey())).equals(lostZone))
                .count();
        if (active < REPLICAS - 1) {
          throw new AssertionError(
              "a shard of %s is left with %s".formatted(entry.name(), replicas));
        }
        rebuilt += active == REPLICAS && replicas.size() == REPLICAS ? 1 : 0;
      }
    }
    return rebuilt;
  }
}
