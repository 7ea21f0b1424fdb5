package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Reports the membership and liveness of the cluster's peers, based on their heartbeats.
 * Thread-safe.
 *
 * @param removed true once this peer has been removed from the cluster
 */
record HeartbeatMembershipView(
    PeerId self,
    RaftGroup group,
    ClusterStateHolder metadata,
    PeerLivenessTracker liveness,
    BooleanSupplier removed,
    InstantSource clock,
    Scheduler scheduler)
    implements ClusterMembershipView {
  private static final Duration CATALOG_POLL = Duration.ofMillis(20);

  @Override
  public List<PeerId> alive() {
    long now = scheduler.nanoTime();
    var others =
        metadata.state().peers().known().values().stream()
            .map(PeerRegistry.Peer::memberId)
            .filter(member -> !member.peer().equals(self) && liveness.isAlive(member, now))
            .map(MemberId::peer);
    return Stream.concat(Stream.of(self), others).toList();
  }

  @Override
  public List<PeerId> placementCandidates() {
    var draining = Balancer.draining(metadata.catalog().state());
    var peers = metadata.state().peers();
    return alive().stream()
        .filter(peer -> !draining.contains(peer) && !peers.isLeaving(peer))
        .toList();
  }

  @Override
  public List<PeerId> staying() {
    var peers = metadata.state().peers();
    return known().stream().filter(peer -> !peers.isLeaving(peer)).toList();
  }

  @Override
  public boolean isAlive(PeerId peer) {
    return peer.equals(self)
        || metadata
            .state()
            .peers()
            .of(peer)
            .filter(at -> liveness.isAlive(at.memberId(), scheduler.nanoTime()))
            .isPresent();
  }

  @Override
  public boolean isCold(PeerId peer) {
    return metadata
        .state()
        .peers()
        .of(peer)
        .flatMap(at -> liveness.heartbeat(at.memberId(), scheduler.nanoTime()))
        .filter(Heartbeat::cold)
        .isPresent();
  }

  @Override
  public List<PeerId> known() {
    var all = metadata.state().peers().known().values().stream().map(PeerRegistry.Peer::memberId);
    return Stream.concat(Stream.of(self), all.map(MemberId::peer)).distinct().toList();
  }

  @Override
  public List<PeerId> voters() {
    return group.view().voters().stream().map(MemberId::peer).distinct().toList();
  }

  @Override
  public Instant now() {
    return clock.instant();
  }

  @Override
  public Instant bounded(Instant local) {
    return Instant.ofEpochMilli(
        liveness.clocks().bounded(local.toEpochMilli(), scheduler.nanoTime()));
  }

  @Override
  public Map<PeerId, Duration> clockSkews() {
    return liveness.clocks().skews(clock.millis(), scheduler.nanoTime());
  }

  @Override
  public Instant clockOf(PeerId peer) {
    var now = now();
    return now.minus(Duration.between(now, liveness.onOwnClock(now, peer)));
  }

  @Override
  public boolean hasPassed(Instant moment, PeerId onClockOf) {
    return now().isAfter(onClockOf.equals(self) ? moment : liveness.onOwnClock(moment, onClockOf));
  }

  @Override
  public boolean knowsClockOf(PeerId peer) {
    return peer.equals(self) || liveness.hasHeardFrom(peer);
  }

  @Override
  public boolean hasQuorum() {
    long now = scheduler.nanoTime();
    var voters = group.view().voters();
    long heard =
        voters.stream()
            .filter(member -> member.peer().equals(self) || liveness.isAlive(member, now))
            .count();
    return heard > voters.size() / 2;
  }

  @Override
  public boolean receivesMetadataUpdates() {
    return group.view().condition() instanceof RaftMemberStatus.Condition.Working;
  }

  @Override
  public boolean isUpToDate() {
    long index = metadata.catalog().state().index();
    return hasQuorum() && heartbeats().allMatch(heartbeat -> heartbeat.catalogIndex() <= index);
  }

  @Override
  public boolean mayHaveMissedMetadata() {
    long now = scheduler.nanoTime();
    return liveness.hasJustResumed(now)
        && !(liveness.hasFreshHeartbeatsSinceResume(now, clock.millis()) && isUpToDate());
  }

  /** Returns the latest heartbeats of all other live peers. */
  private Stream<Heartbeat> heartbeats() {
    long now = scheduler.nanoTime();
    return metadata.state().peers().known().values().stream()
        .map(PeerRegistry.Peer::memberId)
        .filter(member -> !member.peer().equals(self))
        .map(member -> liveness.heartbeat(member, now))
        .flatMap(Optional::stream);
  }

  @Override
  public boolean isRemoved() {
    return removed.getAsBoolean();
  }

  @Override
  public CompletionStage<Void> awaitCatalog(long index, Duration limit) {
    var done = new CompletableFuture<Void>();
    check(index, scheduler.nanoTime() + limit.toNanos(), done);
    return done;
  }

  private void check(long index, long deadlineNanos, CompletableFuture<Void> done) {
    if (heartbeats().allMatch(heartbeat -> heartbeat.catalogIndex() >= index)) {
      done.complete(null);
    } else if (scheduler.nanoTime() > deadlineNanos) {
      done.completeExceptionally(new TimeoutException("not all peers have the metadata"));
    } else {
      scheduler.later(CATALOG_POLL, () -> check(index, deadlineNanos, done));
    }
  }
}
