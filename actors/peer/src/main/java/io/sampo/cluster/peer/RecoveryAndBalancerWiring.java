package io.sampo.cluster.peer;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.CommandBatcher;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.membership.DiskSpaceReport;
import io.sampo.cluster.control.membership.ReplicaLoadReport;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.collection.ReshardingAdmission;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.placement.balance.ShardSplitter;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.placement.recovery.RecoveryDemand;
import io.sampo.cluster.placement.recovery.RecoveryScheduler;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Connects recovery and the balancer to the failure detector and coordinator. Thread-safe. */
final class RecoveryAndBalancerWiring {
  private final PeerId self;
  private final LocalNode.Settings settings;
  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final PeerLivenessTracker liveness;
  private final ClusterMembershipView peers;
  private final Function<CatalogCommand, CompletionStage<Boolean>> propose;
  private final RecoveryDemand demand;
  private final Balancer balancer;

  /** {@code uses} fetches replica sizes and search load, and refreshes {@code disks}. */
  RecoveryAndBalancerWiring(
      PeerId self,
      LocalNode.Settings settings,
      RaftGroup group,
      ClusterStateHolder metadata,
      PeerLivenessTracker liveness,
      ClusterMembershipView peers,
      RecoveryDemand demand,
      BooleanSupplier reportStores,
      Function<CatalogCommand, CompletionStage<Boolean>> propose,
      Function<PeerId, CompletionStage<Boolean>> hasStarted,
      Supplier<CompletionStage<List<ReplicaLoadReport>>> uses,
      Supplier<Map<PeerId, DiskSpaceReport>> disks,
      Executor executor) {
    this.self = self;
    this.settings = settings;
    this.group = group;
    this.metadata = metadata;
    this.liveness = liveness;
    this.peers = peers;
    this.demand = demand;
    this.propose = propose;
    this.balancer =
        new Balancer(
            new Balancer.Dependencies(
                self,
                settings.config(),
                metadata,
                this::isAvailable,
                peer -> peers.allows(PeerUse.TAKE, peer),
                hasStarted,
                this::voters,
                peers::isRemoved,
                reportStores,
                new CommandBatcher(propose)::submit,
                uses,
                disks,
                splitter(),
                settings.scheduler(),
                executor));
  }

  Balancer balancer() {
    return balancer;
  }

  RaftVoterLiveness voters() {
    return new RaftVoterLiveness(
        group.view().voters().stream().map(MemberId::peer).collect(Collectors.toSet()),
        Set.copyOf(peers.allowing(PeerUse.CALL)));
  }

  private ShardSplitter splitter() {
    boolean isAllowed = settings.get(ClusterKeys.RESHARDING_ENABLED);
    var admission =
        new ReshardingAdmission(
            metadata.catalog(),
            peers,
            new ShardCreationMemoryCheck(settings.memory()),
            settings.uuids(),
            isAllowed);
    return new ShardSplitter(
        isAllowed ? settings.get(ClusterKeys.MAX_SHARD_BYTES) : 0,
        (entry, split) ->
            propose.apply(
                admission.command(
                    entry, ReshardingControlRequest.Start.to(split.shardNumber(), split.key()))));
  }

  RecoveryScheduler.Dependencies recoveries() {
    var policy = settings.transfers();
    return new RecoveryScheduler.Dependencies(
        () -> policy,
        this::silence,
        (shard, peer) -> peers.allows(PeerUse.TAKE, peer) && !balancer.awaitsRebuild(shard, peer),
        demand::of,
        new CommandBatcher(propose)::submit,
        settings.nanoTime(),
        balancer::isSmall);
  }

  /** Returns true if the peer can take part in transfers, and so may keep its replicas. */
  boolean isAvailable(PeerId peer) {
    return peers.allows(PeerUse.HOLD, peer);
  }

  /** Returns the time since a peer's last heartbeat, or empty if it is not available. */
  private Optional<Duration> silence(PeerId peer) {
    if (!isAvailable(peer)) {
      return Optional.empty();
    }
    return peer.equals(self)
        ? Optional.of(Duration.ZERO)
        : metadata
            .state()
            .peers()
            .of(peer)
            .flatMap(at -> liveness.age(at.memberId(), settings.scheduler().nanoTime()));
  }
}
