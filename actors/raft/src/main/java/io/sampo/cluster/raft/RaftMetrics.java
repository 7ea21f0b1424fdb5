package io.sampo.cluster.raft;

import kamon.metric.Counter;
import kamon.metric.MetricBuilding;
import kamon.metric.Timer;

/** Records Raft events as Kamon metrics, without locks or allocation. */
public final class RaftMetrics {
  private final Timer append;
  private final Timer commit;
  private final Counter elections;
  private final Counter leaderChanges;

  /** Registers the instruments with {@code kamon}, or reuses existing ones. */
  public RaftMetrics(MetricBuilding kamon) {
    append =
        kamon
            .timer("sampo_raft_append_seconds", "Duration of durable writes to the Raft log.")
            .withoutTags();
    commit =
        kamon
            .timer(
                "sampo_raft_commit_seconds",
                "Time from proposing a Raft entry until this peer sees it committed.")
            .withoutTags();
    elections =
        kamon
            .counter("sampo_raft_elections_total", "Raft elections that this peer has started.")
            .withoutTags();
    leaderChanges =
        kamon
            .counter(
                "sampo_raft_leader_changes_total", "Raft leader changes that this peer has seen.")
            .withoutTags();
  }

  /** Records the latency of a durable write to the Raft store. */
  void appended(long nanos) {
    append.record(nanos);
  }

  /**
   * Records the time from proposing an operation on this peer to receiving its committed result,
   * including forwarding and retries.
   */
  public void committed(long nanos) {
    commit.record(nanos);
  }

  /** Called when this peer starts an election, or becomes leader as the only voter. */
  void electionStarted() {
    elections.increment();
  }

  /** Called once per term, when this peer learns the leader. */
  void leaderElected() {
    leaderChanges.increment();
  }
}
