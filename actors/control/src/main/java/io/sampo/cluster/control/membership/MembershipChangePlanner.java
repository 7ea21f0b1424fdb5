package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftMemberStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Decides on the Raft leader how to bring the group in line with the peer registry: remove leaving
 * peers, add new ones as learners, and choose the voters ({@link VoterSelector}). A new leader
 * continues where the last one stopped, but times unresponsive voters anew. Not thread-safe.
 *
 * <p>A peer is removed in four steps:
 *
 * <ol>
 *   <li>The coordinator drops its replicas, and marks it as <i>leaving</i> in the registry.
 *   <li>If it leads, it hands over to another voter. The only voter first promotes a learner.
 *   <li>The leader removes it from Raft, once a majority of the remaining voters responds.
 *   <li>When that is committed, the leader {@linkplain #departed deregisters} it. Only now may the
 *       peer stop ({@link LocalPeerRemovalDetector}).
 * </ol>
 *
 * <p>So every Raft member is registered, unless its peer has rejoined as a new member.
 */
public final class MembershipChangePlanner {
  /** Failure timeouts until a voter loses its vote: 30 s by default, which outlasts a restart. */
  private static final int TIMEOUTS_UNTIL_LOST = 20;

  private final int maxVoters;
  private final Duration lossTimeout;
  private final ConditionDurationTracker<MemberId> unresponsive;
  private Barrier barrier = new Barrier(-1, Set.of(), Set.of(), 0);

  /** The end of the log when this leader first saw a term and membership. */
  private record Barrier(int term, Set<MemberId> members, Set<MemberId> voters, long index) {}

  public MembershipChangePlanner(int maxVoters, Duration failureTimeout, LongSupplier nanoTime) {
    this.maxVoters = maxVoters;
    this.lossTimeout = failureTimeout.multipliedBy(TIMEOUTS_UNTIL_LOST);

    this.unresponsive = new ConditionDurationTracker<>(nanoTime);
  }

  /**
   * Returns the next membership change, or empty if none is due or this member is not the leader.
   * Call it periodically in every role.
   *
   * @param peers the registry, read after {@code view}
   */
  public Optional<MembershipChange> next(
      RaftMemberStatus view, PeerRegistry peers, CatalogState catalog) {
    if (!view.leads()) {
      unresponsive.follow(Set.of());
      return Optional.empty();
    }
    var silent = new HashSet<>(view.voters());
    silent.removeAll(view.steady());
    silent.remove(view.self());
    unresponsive.follow(silent);

    if (!isSettled(view)) {
      return Optional.empty();
    }
    var wanted = new TreeSet<MemberId>();
    peers.known().values().stream()
        .map(PeerRegistry.Peer::memberId)
        .filter(member -> !peers.isLeaving(member.peer()))
        .forEach(wanted::add);
    var zones = BalancerState.zones(catalog);
    var voters =
        new VoterSelector(
            view,
            maxVoters,
            unresponsive.lasting(lossTimeout),
            zones.compose(MemberId::peer),
            member -> catalog.listeners().contains(member.peer()));
    return removal(view, wanted, silent).or(voters::next).or(() -> addition(view, wanted));
  }

  /** Returns a leaving member that has left Raft for good, if this member is the leader. */
  public Optional<MemberId> departed(RaftMemberStatus view, PeerRegistry peers) {
    if (!view.leads() || !isSettled(view)) {
      return Optional.empty();
    }
    return peers.known().values().stream()
        .map(PeerRegistry.Peer::memberId)
        .filter(member -> peers.isLeaving(member.peer()) && !view.members().contains(member))
        .findFirst();
  }

  /**
   * Returns true once the leader has applied the latest membership entry and all entries of earlier
   * terms. Until then the membership may be reverted, and the registry may be older than it.
   */
  private boolean isSettled(RaftMemberStatus view) {
    if (!barrier.equals(new Barrier(view.term(), view.members(), view.voters(), barrier.index()))) {
      barrier = new Barrier(view.term(), view.members(), view.voters(), view.last());
    }
    return view.applied() >= barrier.index();
  }

  /** Removes silent voters first, and the leader last, so that its successor is one that stays. */
  private static Optional<MembershipChange> removal(
      RaftMemberStatus view, Set<MemberId> wanted, Set<MemberId> silent) {
    return view.members().stream()
        .filter(member -> !wanted.contains(member) && hasMajorityWithout(member, view, silent))
        .sorted()
        .max(
            Comparator.<MemberId, Boolean>comparing(silent::contains)
                .thenComparing(member -> !member.equals(view.self())))
        .map(MembershipChange.Remove::new);
  }

  private static boolean hasMajorityWithout(
      MemberId member, RaftMemberStatus view, Set<MemberId> silent) {
    var remaining = view.voters().stream().filter(voter -> !voter.equals(member)).toList();
    return !view.voters().contains(member)
        || remaining.stream().filter(voter -> !silent.contains(voter)).count()
            > remaining.size() / 2;
  }

  private static Optional<MembershipChange> addition(RaftMemberStatus view, Set<MemberId> wanted) {
    return wanted.stream()
        .filter(member -> !view.members().contains(member))
        .findFirst()
        .map(MembershipChange.AddLearner::new);
  }

  /** Returns true if this leader will promote a learner as soon as one has caught up. */
  boolean awaitsLearner(RaftMemberStatus view) {
    return view.leads() && view.voters().size() < Math.min(maxVoters, view.members().size());
  }
}
