package io.sampo.cluster.raft;

/** Receives Raft events for metrics. Callbacks must not block or throw. */
public interface RaftListener {
  RaftListener NONE = new RaftListener() {};

  /** Reports the latency of a durable write to the Raft store. */
  default void appended(long nanos) {}

  /**
   * Reports the time from proposing an operation on this peer to receiving its committed result,
   * including forwarding and retries.
   */
  default void committed(long nanos) {}

  /** Called when this peer starts an election, or becomes leader as the only voter. */
  default void electionStarted() {}

  /** Called once per term, when this peer learns the leader. */
  default void leaderElected() {}
}
