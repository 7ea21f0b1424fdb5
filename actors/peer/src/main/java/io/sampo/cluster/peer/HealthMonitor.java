package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.formation.ContactCheck;
import io.sampo.cluster.control.formation.MetadataCheck;
import io.sampo.cluster.control.membership.ConsensusHealth;
import io.sampo.cluster.control.membership.PeerStatusService;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/// Updates this peer's health before each heartbeat, and acts on the health of all peers. It runs
/// on the heartbeat thread, and so never blocks.
///
/// ## Terms
///
/// - A *witness* is another peer whose disk works and which has a Raft leader and current metadata.
///   It proves that the cluster goes on, so a peer that cannot keep up with it is at fault itself.
/// - A voter is *silent* if its heartbeats do not arrive here. It may be down, or only unable to
///   connect to this peer, as when a firewall blocks this peer's port.
/// - A *silent witness* is a silent voter that has a leader. Heartbeats travel over connections
///   that their sender opens, so only a status request over this peer's own connection can find
///   one.
///
/// ## Steps
///
/// 1. It checks the disk ({@link LocalHealth}), and whether it is cut off ({@link ContactCheck}).
/// 2. It looks for a witness in the heartbeats. With neither a witness nor a leader, it sends
///    status requests to the silent voters, and uses their responses at a later heartbeat.
/// 3. {@link MetadataCheck} decides from that whether this peer is behind. If so, the requests that
///    wait here for newer metadata fail.
/// 4. If this peer leads Raft but is unfit for that or a listener, it hands over.
/// 5. It stops this peer's requests from waiting for peers whose disks hang or have failed.
///
/// ## Invariants
///
/// - A peer becomes behind only if it has a witness, so half of a cluster goes on serving.
/// - A peer whose own disk does not work counts no other as stalled, because a fault that all peers
///   share must not make them give up on each other.
///
/// See `docs/contributing/protocols.md#health`.
final class HealthMonitor {
  /**
   * How often the silent voters are asked whether they have a leader, and how long each may take.
   */
  private static final Duration POLL = Duration.ofSeconds(2);

  private final MemberParts parts;
  private final HeartbeatMembershipView peers;
  private final PeerStatusService status;
  private final ConsensusHealth consensus;
  private final MetadataCheck check;
  private final ContactCheck contactCheck;
  private CompletableFuture<?> handOver = CompletableFuture.completedFuture(null);
  private long polledNanos;

  /** True if the last status requests have found a silent witness. */
  private volatile boolean hasSilentWitness;

  HealthMonitor(MemberParts parts, HeartbeatMembershipView peers, PeerStatusService status) {
    this.parts = parts;
    this.peers = peers;
    this.status = status;
    var failureTimeout = parts.settings().get(ClusterKeys.SILENCE_LIMIT);
    long nowNanos = parts.settings().scheduler().nanoTime();
    consensus = ConsensusHealth.of(parts.group());
    check = new MetadataCheck(failureTimeout, nowNanos);
    contactCheck = new ContactCheck(failureTimeout);
    polledNanos = nowNanos;
    parts
        .group()
        .listen(view -> {
          if (view.condition() instanceof RaftMemberStatus.Condition.Failed) {
            parts.health().suspectDisk();
          }
        });
  }

  /** Returns whether this peer is cut off, for the next {@link #check}. */
  PeerHealth.Contact checkContact(long nowNanos) {
    boolean isCurrent = peers.isUpToDate() && !peers.mayHaveMissedMetadata();
    return contactCheck.next(peers.reach(), isCurrent, nowNanos);
  }

  /** Runs the steps, and returns what the next heartbeat reports. */
  PeerHealth.Report check(RaftMemberStatus view, PeerHealth.Contact contact, long nowNanos) {
    var own = parts.health();
    var others = parts.metadata().state().peers().otherMembers(view.self().peer());
    var disk = own.checkDisk(nowNanos);
    own.update(contact(view, contact), disk, metadata(view, disk, others, nowNanos), nowNanos);
    if (own.get().metadata() == PeerHealth.Metadata.BEHIND) {
      parts.metadata().catalog().expireWaits();
    }
    if (view.leads() && handOver.isDone() && !peers.mayLead(view.self().peer())) {
      handOver = transferLeadership().toCompletableFuture();
    }
    parts.network().setStalled(disk.works() ? stalled(others, nowNanos) : Set.of());
    return own.get().report();
  }

  private PeerHealth.Contact contact(RaftMemberStatus view, PeerHealth.Contact contact) {
    return view.leader().isEmpty()
            && view.voters().stream().filter(peers::rejects).count() > view.voters().size() / 2
        ? PeerHealth.Contact.REJECTED
        : contact;
  }

  private PeerHealth.Metadata metadata(
      RaftMemberStatus view, PeerHealth.Disk disk, List<MemberId> others, long nowNanos) {
    if (view.condition() instanceof RaftMemberStatus.Condition.Stopped) {
      return PeerHealth.Metadata.NO_LEADER; // it has left, and rejects requests for that reason
    }
    long index = parts.metadata().catalog().state().index();
    long witnessedIndex = witnessedIndex(others, nowNanos);
    if (view.leader().isPresent() || witnessedIndex != MetadataCheck.NO_WITNESS) {
      hasSilentWitness = false;
      polledNanos = nowNanos;
    } else {
      pollIfDue(view, nowNanos);
      // Its catalog index is unknown, so it only shows that there is a leader without this peer.
      witnessedIndex = hasSilentWitness ? index : witnessedIndex;
    }
    return check.next(
        new MetadataCheck.Observation(
            view.leader().isPresent(),
            consensus.isHealthy(),
            disk.works(),
            view.applied(),
            index,
            witnessedIndex),
        nowNanos);
  }

  /** Returns the highest catalog index of a witness, or {@link MetadataCheck#NO_WITNESS}. */
  private long witnessedIndex(List<MemberId> others, long nowNanos) {
    long highest = MetadataCheck.NO_WITNESS;
    for (var member : others) {
      var heartbeat = parts.liveness().heartbeat(member, nowNanos).orElse(null);
      if (heartbeat != null && parts.liveness().isWitness(heartbeat)) {
        highest = Math.max(highest, heartbeat.catalogIndex());
      }
    }
    return highest;
  }

  /** Looks for a silent witness in the background, at most once per {@link #POLL}. */
  private void pollIfDue(RaftMemberStatus view, long nowNanos) {
    if (nowNanos - polledNanos < POLL.toNanos()) {
      return;
    }
    polledNanos = nowNanos;
    var responses =
        view.voters().stream()
            .filter(voter -> !peers.allows(PeerUse.CALL, voter.peer()))
            .map(voter -> status.hasOtherLeader(voter, POLL).toCompletableFuture())
            .toList();
    Futures.results(responses).thenAccept(found -> hasSilentWitness = found.contains(true));
  }

  /** A peer whose disk has failed rejects writes at once, but would wait for metadata in vain. */
  private Set<Long> stalled(List<MemberId> others, long nowNanos) {
    return others.stream()
        .filter(member ->
            !parts.liveness().health(member, nowNanos).disk().works()
                && !peers.allows(PeerUse.REPLICATE, member.peer()))
        .map(MemberId::value)
        .collect(Collectors.toSet());
  }

  /**
   * Transfers Raft leadership to the fit voter with the longest log. Completes at once if this peer
   * does not lead, or there is no such voter. Thread-safe.
   */
  CompletionStage<Void> transferLeadership() {
    var view = parts.group().view();
    return view.matched().entrySet().stream()
        .filter(_ -> view.leads())
        .filter(member -> view.voters().contains(member.getKey()))
        .filter(member -> view.steady().contains(member.getKey()))
        .filter(member -> peers.mayLead(member.getKey().peer()))
        .max(Map.Entry.comparingByValue())
        .map(member -> parts.group().transferLeadership(member.getKey()))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }
}
