package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.PeerLivenessTracker;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.core.HealthPolicy;
import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.Reach;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports the membership and health of the cluster's peers, based on their heartbeats and on this
 * peer's connections to them. Thread-safe.
 *
 * @param own this peer's health
 * @param removed true once this peer has been removed from the cluster
 * @param servesInMinority the setting {@code cluster.serve_in_minority}
 */
record HeartbeatMembershipView(
    PeerId self,
    RaftGroup group,
    ClusterStateHolder metadata,
    PeerLivenessTracker liveness,
    PeerNetwork network,
    Supplier<PeerHealth> own,
    BooleanSupplier removed,
    boolean servesInMinority,
    InstantSource clock,
    Scheduler scheduler)
    implements ClusterMembershipView {
  private static final Duration CATALOG_POLL = Duration.ofMillis(20);

  @Override
  public PeerHealth health(PeerId peer) {
    if (peer.equals(self)) {
      return own.get();
    }
    var registered = metadata.state().peers().of(peer);
    return registered.isEmpty() ? PeerHealth.UNKNOWN : health(registered.get().memberId());
  }

  private PeerHealth health(MemberId member) {
    if (member.peer().equals(self)) {
      return own.get();
    }
    long now = scheduler.nanoTime();
    var health = liveness.health(member, now);
    var failure = network.failureOf(member.value()).orElse(null);
    return failure != null
            && health.contact() == PeerHealth.Contact.HEARD
            && liveness.wasHeardDuring(member, failure.sinceNanos(), failure.nanos())
        ? new PeerHealth(
            PeerHealth.Contact.ONE_WAY,
            health.report(),
            Duration.ofNanos(Math.min(health.age().toNanos(), now - failure.sinceNanos())))
        : health;
  }

  /** Returns true if the member closes this peer's connections for its key or certificate. */
  boolean rejects(MemberId member) {
    return network
        .failureOf(member.value())
        .filter(failure -> failure.error().kind().isRejection())
        .isPresent();
  }

  /** Returns true if the member is known to be unfit to lead Raft or to host the coordinator. */
  boolean mustNotCoordinate(MemberId member) {
    return liveness.canJudge(member, scheduler.nanoTime())
        && HealthPolicy.fitness(PeerUse.COORDINATE, health(member), this::hasHealthyMajority)
            == Fitness.UNFIT;
  }

  /** Returns true if a peer may lead Raft. A listener may only if no other voter can. */
  boolean mayLead(PeerId peer) {
    var listeners = metadata.catalog().state().listeners();
    return allows(PeerUse.COORDINATE, peer)
        && (!listeners.contains(peer)
            || group.view().voters().stream()
                .noneMatch(voter -> !listeners.contains(voter.peer()) && canTakeOver(voter)));
  }

  /** A leader outside the control cluster would hand Raft back to a member that is inside. */
  private boolean canTakeOver(MemberId voter) {
    return allows(PeerUse.COORDINATE, voter.peer())
        && (voter.peer().equals(self)
            || liveness
                .heartbeat(voter, scheduler.nanoTime())
                .flatMap(Heartbeat::control)
                .filter(Heartbeat.Control::up)
                .isPresent());
  }

  @Override
  public boolean hasHealthyMajority() {
    return HealthPolicy.isHealthyMajority(
        group.view().voters().stream().map(this::health).toList());
  }

  @Override
  public List<PeerId> candidates(PeerUse use) {
    var draining = BalancerState.of(metadata.catalog().state().keys()).draining();
    var peers = metadata.state().peers();
    return allowing(use).stream()
        .filter(peer -> !draining.contains(peer) && !peers.isLeaving(peer))
        .toList();
  }

  @Override
  public List<PeerId> staying() {
    var peers = metadata.state().peers();
    return known().stream().filter(peer -> !peers.isLeaving(peer)).toList();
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
    if (metadata.state().peers().known().size() == 1) {
      return local; // the clocks of removed peers do not count
    }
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
    return liveness
        .clocks()
        .hasPassed(onClockOf, moment.toEpochMilli(), scheduler.nanoTime())
        .filter(_ -> !onClockOf.equals(self))
        .orElseGet(() -> now().isAfter(moment));
  }

  @Override
  public boolean hasClockSteppedBack() {
    return liveness.clocks().hasSteppedBack(clock.millis(), scheduler.nanoTime());
  }

  @Override
  public boolean knowsClockOf(PeerId peer) {
    return peer.equals(self) || liveness.hasHeardFrom(peer);
  }

  @Override
  public boolean hasQuorum() {
    var voters = group.view().voters();
    long heard =
        voters.stream()
            .filter(member -> health(member).contact() != PeerHealth.Contact.SILENT)
            .count();
    return heard > voters.size() / 2;
  }

  @Override
  public Reach reach() {
    var voters = group.view().voters();
    return HealthPolicy.reach(
        voters.stream()
            .map(voter -> liveness.hasStopped(voter) ? PeerHealth.UNKNOWN : health(voter))
            .toList(),
        () ->
            heartbeats()
                .anyMatch(heard -> liveness.isWitness(heard) && !liveness.hasStopped(heard.from())),
        () ->
            servesInMinority
                || (voters.size() == 2
                    && group.view().votes()
                    && voters.stream().anyMatch(liveness::hasStopped)));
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
    return metadata.state().peers().otherMembers(self).stream()
        .map(member -> liveness.heartbeat(member, now))
        .flatMap(Optional::stream);
  }

  @Override
  public boolean isRemoved() {
    return removed.getAsBoolean();
  }

  @Override
  public CompletionStage<Void> awaitCatalogExcept(Set<PeerId> except, long index, Duration limit) {
    return scheduler
        .pollAsync(limit, CATALOG_POLL, () -> haveCatalog(except, index))
        .thenCompose(inTime ->
            inTime
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(
                    new TimeoutException("not all peers have the metadata")));
  }

  private boolean haveCatalog(Set<PeerId> except, long index) {
    return heartbeats()
        .filter(heartbeat -> !except.contains(heartbeat.from().peer()))
        .allMatch(heartbeat ->
            heartbeat.catalogIndex() >= index || !allows(PeerUse.APPLY, heartbeat.from().peer()));
  }
}
