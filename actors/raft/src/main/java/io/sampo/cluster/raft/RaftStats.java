package io.sampo.cluster.raft;

import java.util.Map;

/**
 * Raft counters since the group was created.
 *
 * @param undecodable malformed messages dropped
 * @param foreign messages dropped because they were for another cluster or member
 * @param flushes log writes synced to disk
 * @param elections elections started by this member
 * @param restarts node restarts after a failure
 * @param guards how often each MicroRaft workaround was triggered
 */
public record RaftStats(
    long undecodable,
    long foreign,
    long flushes,
    long elections,
    long restarts,
    Map<String, Long> guards) {
  public RaftStats {
    guards = Map.copyOf(guards);
  }
}
