package io.sampo.cluster.peer;

import io.sampo.cluster.control.coordinator.ClaimGuard;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorRequest;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.RelayingCoordinatorClient;
import io.sampo.cluster.control.formation.ControlPlane;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.metadata.RaftProposalForwarder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Connects the three ways in which a peer changes metadata: proposals to the Raft leader, the
 * control cluster that hosts the coordinator, and commands to that coordinator.
 */
final class ControlPlaneWiring {
  private final RaftGroup group;
  private final OtherPeers others;
  final RaftProposalClient log;
  final ControlPlane<Coordinator.Command> controlPlane;
  final MetadataCommandClient commands;

  /** Starts to serve Raft messages, and the proposals and commands that other peers forward. */
  ControlPlaneWiring(MemberParts parts, OtherPeers others) {
    this.others = others;
    group = parts.group();
    var settings = parts.settings();
    parts.network().onMessage(PeerRpcService.RAFT, group::receive);
    RaftProposalForwarder.serve(others.controlCalls, group);
    log =
        new RaftProposalClient(group, this::propose, settings.scheduler(), settings.metrics().raft);
    controlPlane =
        new ControlPlane<>(
            new ControlPlane.Dependencies(
                () -> parts.setup().controlSystems().apply(parts.network().controlPortGuard()),
                group,
                parts.metadata(),
                log,
                parts.liveness(),
                others.view::mustNotCoordinate,
                () -> belongsInControlCluster() && others.view.allows(PeerUse.JOIN, parts.self()),
                settings.scheduler(),
                settings.metrics()::controlPlaneRestarted));
    var relay =
        new RelayingCoordinatorClient(
            others.controlCalls, this::coordinate, controlPlane::isIn, controlPlane::relayPeer);
    commands =
        new MetadataCommandClient(
            group,
            new ClaimGuard(relay, group, others.controlCalls, settings.scheduler()),
            others.versions,
            parts.metadata().catalog(),
            parts.self(),
            settings.clock(),
            settings.uuids(),
            settings.scheduler());
  }

  boolean belongsInControlCluster() {
    return !others.isRelayed() || group.view().votes();
  }

  /** Returns the peers that belong in the control cluster. */
  List<PeerId> controlPeers() {
    return others.isRelayed() ? others.view.voters() : others.view.known();
  }

  private CompletionStage<RaftGroup.Applied> propose(
      MemberId leader, byte[] operation, Duration limit) {
    return RaftProposalForwarder.ask(others.controlCalls, leader, operation, limit);
  }

  /**
   * Sends a request to the coordinator through Pekko's cluster singleton proxy. Fails at once
   * during a failover, so that the caller does not wait for a lost request.
   */
  private CompletionStage<Coordinator.Response> coordinate(
      CoordinatorRequest request, Duration limit) {
    return controlPlane
        .hosted()
        .filter(_ -> !controlPlane.isSingletonLost())
        .map(hosted -> request.ask(hosted.singleton(), hosted.system(), limit))
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IllegalStateException("no coordinator")));
  }
}
