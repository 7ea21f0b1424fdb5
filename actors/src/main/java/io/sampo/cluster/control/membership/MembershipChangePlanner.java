package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.consensus.MemberId;
import io.sampo.cluster.control.consensus.MembershipChange;
import io.sampo.cluster.control.consensus.RaftMemberStatus;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Computes the Raft membership change that brings the group in line with the peer registry: remove
 * departed peers, add new ones as learners, and promote learners that are caught up and stable.
 * Stateless, so a new leader continues where the last one stopped.
 */
public final class MembershipChangePlanner {
  private MembershipChangePlanner() {}

  /** MicroRaft's limit on concurrent learners. */
  private static final int MAX_LEARNERS = 2;

  /**
   * Returns the next membership change, or empty if none is needed or a learner is still catching
   * up. Only learners that have been responding regularly are promoted. In a group of two voters,
   * the leader would lose its quorum if the new voter stalled.
   */
  public static Optional<MembershipChange> next(RaftMemberStatus view, PeerRegistry peers) {
    var wanted = new TreeSet<MemberId>();
    peers.known().values().forEach(peer -> wanted.add(peer.memberId()));
    for (var member : new TreeSet<>(view.members())) {
      boolean lastVoter = view.voters().size() == 1 && view.voters().contains(member);
      if (!wanted.contains(member) && !lastVoter) {
        return Optional.of(new MembershipChange.Remove(member));
      }
    }
    var learners = new TreeSet<>(view.members());
    learners.removeAll(view.voters());
    for (var learner : learners) {
      if (view.steady().contains(learner)
          && view.matched().getOrDefault(learner, 0L) >= view.commit()) {
        return Optional.of(new MembershipChange.Promote(learner));
      }
    }
    if (learners.size() < MAX_LEARNERS) {
      wanted.removeAll(view.members());
      return wanted.stream().findFirst().map(MembershipChange.AddLearner::new);
    }
    return Optional.empty();
  }

  /** Returns true if the catalog assigns any replica to the peer. */
  static boolean holds(CatalogState catalog, PeerId peer) {
    return catalog.collections().values().stream().anyMatch(entry -> entry.isOn(peer.value()));
  }

  /**
   * Returns true if removing the peer loses no data: each of its shards has an Active replica on
   * another live peer.
   */
  static boolean isExpendable(CatalogState catalog, PeerId peer, Predicate<PeerId> alive) {
    return catalog.collections().values().stream()
        .flatMap(entry -> entry.shards().values().stream())
        .filter(replicas -> replicas.containsKey(peer.value()))
        .allMatch(
            replicas ->
                replicas.entrySet().stream()
                    .filter(replica -> replica.getKey() != peer.value())
                    .anyMatch(
                        replica ->
                            replica.getValue().isActive()
                                && alive.test(new PeerId(replica.getKey()))));
  }
}
