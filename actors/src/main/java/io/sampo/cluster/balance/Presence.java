package io.sampo.cluster.balance;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Which peers are there, and for how long. Not thread-safe. */
final class Presence {
  /** A peer that has just come may go again, as one does whose start fails. */
  private static final Duration STEADY = Duration.ofSeconds(2);

  /** A peer that has lost its disk is removed first, and joins within this time. */
  private static final Duration REJOINING = Duration.ofSeconds(5);

  private final Since<PeerId> heard;
  private final Since<PeerId> silent;
  private final Since<Set<PeerId>> members;

  /** Also those that have left since this process began. */
  private final Set<PeerId> everKnown = new HashSet<>();

  private Set<PeerId> known = Set.of();

  /** Whether the latest change of members has brought a peer. */
  private boolean hasNewcomer;

  Presence(LongSupplier nanoTime) {
    heard = new Since<>(nanoTime);
    silent = new Since<>(nanoTime);
    members = new Since<>(nanoTime);
  }

  /**
   * Takes note of this moment.
   *
   * @param all members of the cluster
   * @param away members that are not {@code here}, and former ones that still have replicas
   */
  void follow(Set<PeerId> all, Set<PeerId> here, Set<PeerId> away) {
    if (!all.equals(known)) {
      hasNewcomer = !known.containsAll(all);
      known = all;
      everKnown.addAll(all);
    }
    members.follow(List.of(all));
    heard.follow(here);
    silent.follow(away);
  }

  /** Peers that may get replicas; none while a newcomer is awaited. */
  Set<PeerId> steady() {
    var steady = heard.lasting(STEADY);
    boolean isComplete = hasNewcomer && steady.equals(known);
    return isComplete || members.lasting(REJOINING).contains(known) ? steady : Set.of();
  }

  /** Peers whose replicas are to be made anew. */
  Set<PeerId> lost(Duration grace) {
    var lost = new HashSet<>(silent.lasting(grace));
    // A command that was under way may give a replica to a peer that has just left.
    silent.lasting(Duration.ZERO).stream()
        .filter(peer -> everKnown.contains(peer) && !known.contains(peer))
        .forEach(lost::add);
    return lost;
  }
}
