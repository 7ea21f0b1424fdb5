package io.sampo.cluster.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks which followers are stable. A follower is stable once it has replicated entries and has
 * responded regularly for a full leader timeout. This matters because a member that has just joined
 * is still warming up and can stall for seconds on a busy machine.
 */
final class ResponsiveFollowerTracker {
  /**
   * The longest tolerated gap between a follower's responses. It is two heartbeat intervals, which
   * allows for one response in flight and one late response.
   */
  private static final long MAX_GAP_MILLIS = 2_000;

  private final int heartbeats;
  private final Map<MemberId, Integer> responded = new HashMap<>();
  private Set<MemberId> members = Set.of();

  /** Creates a tracker for the given number of heartbeats per leader timeout. */
  ResponsiveFollowerTracker(int heartbeats) {
    this.heartbeats = heartbeats;
  }

  /**
   * Updates the tracker; called once per heartbeat interval.
   *
   * @param responses last response time of each follower that has replicated entries; empty unless
   *     this member is the leader
   * @param nowMillis the current time; all times use MicroRaft's clock
   */
  void beat(Map<MemberId, Long> responses, long nowMillis) {
    responded.keySet().retainAll(responses.keySet());
    responses.forEach((member, atMillis) -> {
      if (nowMillis - atMillis <= MAX_GAP_MILLIS) {
        responded.merge(member, 1, Integer::sum);
      } else {
        responded.remove(member);
      }
    });
    members =
        responded.entrySet().stream()
            .filter(entry -> entry.getValue() > heartbeats)
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the followers that have responded regularly for a full leader timeout. */
  Set<MemberId> members() {
    return members;
  }
}
