package io.sampo.cluster.peer;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.CommandBatcher;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.PeerStatusService;
import io.sampo.cluster.data.collection.ReshardingAdmission;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.placement.balance.ShardSplitter;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.placement.recovery.RecoveryDemand;
import io.sampo.cluster.placement.recovery.RecoveryScheduler;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Connects recovery and the balancer to the failure detector and coordinator. Thread-safe. */
final class RecoveryAndBalancerWiring {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final MemberParts parts;
  private final LocalNodeSettings settings;
  private final ClusterMembershipView peers;
  private final MetadataCommandClient commands;
  private final RecoveryDemand demand;
  final Balancer balancer;

  RecoveryAndBalancerWiring(
      MemberParts parts,
      OtherPeers others,
      MetadataCommandClient commands,
      PeerStatusService status,
      RecoveryDemand demand) {
    this.parts = parts;
    this.settings = parts.settings();
    this.peers = others.view;
    this.commands = commands;
    this.demand = demand;
    this.balancer =
        new Balancer(
            new Balancer.Dependencies(
                parts.self(),
                settings.config(),
                parts.metadata(),
                this::isAvailable,
                peer -> peers.allows(PeerUse.TAKE, peer),
                peer -> status.hasStarted(peer, TIMEOUT),
                this::voters,
                peers::isRemoved,
                peer -> others.versions.supports(peer, PeerProtocolVersions.RELEASE_0_7),
                new CommandBatcher(this::propose)::submit,
                () -> status.replicaLoads(TIMEOUT),
                status::disks,
                splitter(),
                settings.scheduler(),
                parts.executors().management()));
  }

  private CompletionStage<Boolean> propose(CatalogCommand command) {
    return commands.execute(command, TIMEOUT);
  }

  RaftVoterLiveness voters() {
    return new RaftVoterLiveness(
        parts.group().view().voters().stream().map(MemberId::peer).collect(Collectors.toSet()),
        Set.copyOf(peers.allowing(PeerUse.CALL)));
  }

  private ShardSplitter splitter() {
    boolean isAllowed = settings.get(ClusterKeys.RESHARDING_ENABLED);
    var admission =
        new ReshardingAdmission(
            parts.metadata().catalog(),
            peers,
            new ShardCreationMemoryCheck(settings.memory()),
            settings.uuids(),
            isAllowed);
    return new ShardSplitter(
        isAllowed ? settings.get(ClusterKeys.MAX_SHARD_BYTES) : 0,
        (entry, split) ->
            propose(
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
        new CommandBatcher(this::propose)::submit,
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
    return peer.equals(parts.self())
        ? Optional.of(Duration.ZERO)
        : parts
            .metadata()
            .state()
            .peers()
            .of(peer)
            .flatMap(at -> parts.liveness().age(at.memberId(), settings.scheduler().nanoTime()));
  }
}
