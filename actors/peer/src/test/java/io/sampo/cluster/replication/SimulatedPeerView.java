package io.sampo.cluster.replication;

import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.core.HealthPolicy;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.Reach;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** One simulated peer's view of the other peers, based on their heartbeats. */
final class SimulatedPeerView implements ClusterMembershipView {
  private static final Duration POLL = Duration.ofMillis(20);

  private final SimulatedPeer self;
  private final SimulatedCluster cluster;
  private final PeerLivenessTracker liveness;

  SimulatedPeerView(SimulatedPeer self, SimulatedCluster cluster, PeerLivenessTracker liveness) {
    this.self = self;
    this.cluster = cluster;
    this.liveness = liveness;
  }

  @Override
  public PeerHealth health(PeerId peer) {
    return peer.equals(self.id())
        ? new PeerHealth(PeerHealth.Contact.HEARD, report(), Duration.ZERO)
        : liveness.health(MemberId.of(peer, 0), cluster.time().nowNanos());
  }

  /** A simulated disk that is full has no ballast, so Raft fails on it too. */
  PeerHealth.Report report() {
    if (self.isStalled()) {
      return PeerHealth.Report.NORMAL.with(PeerHealth.Disk.STALLED);
    }
    return self.isFull()
        ? PeerHealth.Report.NORMAL.with(PeerHealth.Disk.FULL).with(PeerHealth.Metadata.FAILED)
        : PeerHealth.Report.NORMAL;
  }

  /**
   * Returns true if the peer rejects its clients' requests for points, because Raft has failed on
   * it and it hears of newer metadata, as {@code MetadataCheck} has it.
   */
  boolean isBehind() {
    long index = self.knows().index();
    return self.isFull()
        && heartbeats()
            .anyMatch(heard ->
                heard.isWitness(SimulatedPeerProcess.SILENCE) && heard.catalogIndex() > index);
  }

  /** Returns true if requests stop waiting for the peer's disk, as {@code HealthMonitor} has it. */
  boolean givesUpOn(PeerId peer) {
    return health(peer).disk() == PeerHealth.Disk.STALLED && !allows(PeerUse.REPLICATE, peer);
  }

  @Override
  public List<PeerId> known() {
    return cluster.peers().stream().map(SimulatedPeer::id).toList();
  }

  @Override
  public CompletionStage<Void> awaitCatalogExcept(Set<PeerId> except, long index, Duration limit) {
    if (heartbeats()
        .filter(heard -> !except.contains(heard.from().peer()))
        .allMatch(heard ->
            heard.catalogIndex() >= index || !allows(PeerUse.APPLY, heard.from().peer()))) {
      return CompletableFuture.completedFuture(null);
    }
    return limit.isNegative()
        ? CompletableFuture.failedFuture(new TimeoutException("not all peers have the metadata"))
        : self.process()
            .pause(POLL)
            .thenCompose(_ -> awaitCatalogExcept(except, index, limit.minus(POLL)));
  }

  private Stream<Heartbeat> heartbeats() {
    return known().stream()
        .flatMap(
            peer -> liveness.heartbeat(MemberId.of(peer, 0), cluster.time().nowNanos()).stream());
  }

  @Override
  public boolean mayHaveMissedMetadata() {
    long now = cluster.time().nowNanos();
    return !cluster.lacks(SafetyMechanism.WAKING)
        && liveness.hasJustResumed(now)
        && !(liveness.hasFreshHeartbeatsSinceResume(now, now().toEpochMilli()) && isUpToDate());
  }

  @Override
  public Instant now() {
    return self.clock();
  }

  @Override
  public Instant clockOf(PeerId peer) {
    var now = now();
    return now.minus(Duration.between(now, liveness.onOwnClock(now, peer)));
  }

  @Override
  public boolean hasPassed(Instant moment, PeerId onClockOf) {
    return now()
        .isAfter(onClockOf.equals(self.id()) ? moment : liveness.onOwnClock(moment, onClockOf));
  }

  @Override
  public boolean knowsClockOf(PeerId peer) {
    return peer.equals(self.id()) || liveness.hasHeardFrom(peer);
  }

  @Override
  public boolean hasQuorum() {
    return allowing(PeerUse.CALL).size() > known().size() / 2;
  }

  @Override
  public Reach reach() {
    var reach =
        HealthPolicy.reach(
            known().stream().map(this::health).toList(),
            () -> heartbeats().anyMatch(liveness::isWitness),
            () -> cluster.lacks(SafetyMechanism.MAJORITY));
    if (reach.actsAlone()) {
      self.isAlone();
    }
    return reach;
  }

  @Override
  public boolean isUpToDate() {
    long index = self.knows().index();
    return hasQuorum() && heartbeats().allMatch(heard -> heard.catalogIndex() <= index);
  }

  @Override
  public boolean isRemoved() {
    return false;
  }
}
