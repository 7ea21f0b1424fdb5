package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Computes the Raft membership change that brings the group in line with the peer registry: remove
 * departed peers, add new ones as learners, and choose the voters ({@link VoterSelector}). A new
 * leader continues where the last one stopped, but times unresponsive voters anew. Not thread-safe.
 */
public final class MembershipChangePlanner {
  /** Failure timeouts until a voter loses its vote: 30 s by default, which outlasts a restart. */
  private static final int TIMEOUTS_UNTIL_LOST = 20;

  private final int maxVoters;
  private final Duration lossTimeout;
  private final ConditionDurationTracker<MemberId> unresponsive;

  public MembershipChangePlanner(int maxVoters, Duration failureTimeout, LongSupplier nanoTime) {
    this.maxVoters = maxVoters;
    this.lossTimeout = failureTimeout.multipliedBy(TIMEOUTS_UNTIL_LOST);

    this.unresponsive = new ConditionDurationTracker<>(nanoTime);
  }

  /**
   * Returns the next membership change, or empty if none is due or this member is not the leader.
   * Call it periodically in every role.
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

    var wanted = new TreeSet<MemberId>();
    peers.known().values().forEach(peer -> wanted.add(peer.memberId()));
    var zones = BalancerState.zones(catalog);
    var voters =
        new VoterSelector(
            view, maxVoters, unresponsive.lasting(lossTimeout), zones.compose(MemberId::peer));
    return removal(view, wanted, silent).or(voters::next).or(() -> addition(view, wanted));
  }

  /** Removes silent voters first, since removing another one could cost the majority. */
  private static Optional<MembershipChange> removal(
      RaftMemberStatus view, Set<MemberId> wanted, Set<MemberId> silent) {
    return view.members().stream()
        .filter(member -> !wanted.contains(member) && !view.voters().equals(Set.of(member)))
        .sorted()
        .max(Comparator.comparing(silent::contains))
        .map(MembershipChange.Remove::new);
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

  /** Returns true if the catalog assigns any replica to the peer. */
  static boolean holds(CatalogState catalog, PeerId peer) {
    return catalog.hostingPeers().contains(peer.value());
  }

  /**
   * Returns true if removing the peer loses no data: each of its shards has an Active replica on
   * another live peer.
   */
  static boolean isExpendable(CatalogState catalog, PeerId peer, Predicate<PeerId> alive) {
    return catalog.collections().values().stream()
        .flatMap(entry -> entry.shards().values().stream())
        .filter(replicas -> replicas.containsKey(peer.value()))
        .allMatch(replicas ->
            replicas.entrySet().stream()
                .filter(replica -> replica.getKey() != peer.value())
                .anyMatch(replica ->
                    replica.getValue().isActive() && alive.test(new PeerId(replica.getKey()))));
  }
}
