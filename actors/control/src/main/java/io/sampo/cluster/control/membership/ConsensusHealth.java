package io.sampo.cluster.control.membership;

import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;

/**
 * Tracks whether this node is applying the Raft log. After a failure, the node counts as healthy
 * only once it has caught up. Raft's own status is not enough: after a restart, it reports no
 * problem until it reaches the failing entry again. Thread-safe.
 */
public final class ConsensusHealth {
  private final RaftGroup group;
  private boolean recovering;

  private ConsensusHealth(RaftGroup group) {
    this.group = group;
  }

  public static ConsensusHealth of(RaftGroup group) {
    var health = new ConsensusHealth(group);
    group.listen(health::observe);
    return health;
  }

  public synchronized boolean isHealthy() {
    var view = group.view();
    observe(view);
    return view.condition() instanceof Condition.Working && !recovering;
  }

  private synchronized void observe(RaftMemberStatus view) {
    if (view.condition() instanceof Condition.Failed) {
      recovering = true;
    } else if (view.leader().isPresent() && view.applied() >= view.last()) {
      recovering = false;
    }
  }
}
