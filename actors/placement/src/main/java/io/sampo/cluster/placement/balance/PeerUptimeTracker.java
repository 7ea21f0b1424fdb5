package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.membership.ConditionDurationTracker;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Tracks how long each peer has been reachable or full. Not thread-safe. */
final class PeerUptimeTracker {
  /**
   * How long a peer must be reachable before it is assigned replicas. The delay avoids transfers to
   * a peer that fails during startup.
   */
  private static final Duration MIN_UPTIME = Duration.ofSeconds(2);

  /**
   * How long replica placement pauses after a membership change. The pause gives a removed peer
   * time to rejoin.
   */
  private static final Duration REJOIN_GRACE = Duration.ofSeconds(5);

  private final ConditionDurationTracker<PeerId> uptimes;
  private final ConditionDurationTracker<PeerId> withoutRoom;
  private final ConditionDurationTracker<Set<PeerId>> members;

  /** All members seen since this process started, including removed ones. */
  private final Set<PeerId> everKnown = new HashSet<>();

  private Set<PeerId> known = Set.of();
  private Set<PeerId> away = Set.of();

  /** True if the latest membership change added a peer. */
  private boolean hasNewcomer;

  PeerUptimeTracker(LongSupplier nanoTime) {
    uptimes = new ConditionDurationTracker<>(nanoTime);
    withoutRoom = new ConditionDurationTracker<>(nanoTime);
    members = new ConditionDurationTracker<>(nanoTime);
  }

  /**
   * Records the current membership and reachability.
   *
   * @param all the members of the cluster
   * @param here the reachable members
   * @param away unreachable members, and former members that still have replicas
   * @param full the reachable members that can take no replica
   */
  void follow(Set<PeerId> all, Set<PeerId> here, Set<PeerId> away, Set<PeerId> full) {
    if (!all.equals(known)) {
      hasNewcomer = !known.containsAll(all);
      known = all;
      everKnown.addAll(all);
    }
    members.follow(List.of(all));
    uptimes.follow(here);
    this.away = away;
    withoutRoom.follow(full);
  }

  /**
   * Returns the peers that have been reachable long enough to receive replicas. Returns none during
   * a grace period after a membership change. If the change added a peer, that period ends as soon
   * as all members qualify.
   */
  Set<PeerId> steady() {
    var steady = uptimes.lasting(MIN_UPTIME);
    boolean isComplete = hasNewcomer && steady.equals(known);
    return isComplete || members.lasting(REJOIN_GRACE).contains(known) ? steady : Set.of();
  }

  /** Returns the peers that have left, or have been full for the grace period. */
  Set<PeerId> lost(Duration grace) {
    var lost = new HashSet<>(withoutRoom.lasting(grace));
    // Include removed peers without waiting for the grace period. A command in flight may have
    // assigned a replica to a peer that has just left.
    away.stream()
        .filter(peer -> everKnown.contains(peer) && !known.contains(peer))
        .forEach(lost::add);
    return lost;
  }
}
