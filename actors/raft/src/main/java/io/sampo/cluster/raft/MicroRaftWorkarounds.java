package io.sampo.cluster.raft;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The workarounds that one Raft group uses, and how often each was needed. Thread-safe. */
final class MicroRaftWorkarounds {
  private final Set<MicroRaftWorkaroundFlag> enabled;
  private final Map<MicroRaftWorkaroundFlag, Long> hits = new ConcurrentHashMap<>();

  MicroRaftWorkarounds(Set<MicroRaftWorkaroundFlag> enabled) {
    this.enabled = enabled;
  }

  boolean isEnabled(MicroRaftWorkaroundFlag flag) {
    return enabled.contains(flag);
  }

  /** Returns true, and counts a hit, if the problem is present and its workaround is enabled. */
  boolean needed(MicroRaftWorkaroundFlag flag, boolean hasProblem) {
    boolean isNeeded = hasProblem && isEnabled(flag);
    if (isNeeded) {
      hit(flag);
    }
    return isNeeded;
  }

  void hit(MicroRaftWorkaroundFlag flag) {
    hits.merge(flag, 1L, Long::sum);
  }

  long hits(MicroRaftWorkaroundFlag flag) {
    return hits.getOrDefault(flag, 0L);
  }
}
