package io.sampo.cluster.raft;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import java.time.Clock;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Exposes the leader's replication progress for each follower. Confined to the Raft thread. */
record FollowerProgress(RaftNodeImpl node, Clock clock) {

  /** Returns each follower's match index, or an empty map if this member is not the leader. */
  Map<MemberId, Long> matched() {
    return ofFollowers(FollowerState::matchIndex);
  }

  /** Returns the last response time of each follower that has replicated at least one entry. */
  Map<MemberId, Long> lastResponseTimes() {
    var lastResponseTimes = ofFollowers(FollowerState::responseTimestamp);
    var matched = matched();
    lastResponseTimes.keySet().removeIf(follower -> matched.getOrDefault(follower, 0L) == 0);
    return lastResponseTimes;
  }

  private Map<MemberId, Long> ofFollowers(ToLongFunction<FollowerState> what) {
    var values = new TreeMap<MemberId, Long>();
    var leader = node.state().leaderState();
    if (leader != null) {
      leader
          .getFollowerStates()
          .forEach((follower, now) ->
              values.put(MicroRaftMemberId.member(follower), what.applyAsLong(now)));
    }
    return values;
  }

  /** Returns true if the leader timeout has elapsed since the given time on MicroRaft's clock. */
  boolean isSilentSince(long libraryMillis) {
    return clock.millis() - libraryMillis
        >= TimeUnit.SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs());
  }
}
