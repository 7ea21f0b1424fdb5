package io.sampo.cluster.raft;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the member's Raft status and notifies listeners. Only the Raft thread updates it. */
final class RaftStatusPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(RaftStatusPublisher.class);

  private final RaftMetrics metrics;
  private final List<Consumer<RaftMemberStatus>> listeners = new CopyOnWriteArrayList<>();
  private volatile RaftMemberStatus view;

  /** The latest term for which this member has seen a leader. */
  private int lastTermWithLeader;

  RaftStatusPublisher(RaftMemberStatus first, RaftMetrics metrics) {
    this.view = first;
    this.metrics = metrics;
  }

  RaftMemberStatus view() {
    return view;
  }

  void listen(Consumer<RaftMemberStatus> listener) {
    listeners.add(listener);
  }

  /**
   * Publishes the member's new Raft status. Listeners are notified if the role, term, leader,
   * membership or health has changed.
   */
  void publish(RaftMemberStatus next) {
    var before = view;
    view = next;
    if (hasChanged(before, next)) {
      LOG.info(
          "Raft on peer {}: {} in term {}, leader {}, voters {} of members {}, {}",
          next.self(),
          next.role(),
          next.term(),
          next.leader().map(MemberId::toString).orElse("unknown"),
          next.voters(),
          next.members(),
          switch (next.condition()) {
            case RaftMemberStatus.Condition.Working _ -> "running";
            case RaftMemberStatus.Condition.Stopped _ -> "stopped";
            case RaftMemberStatus.Condition.Failed _ -> "failed";
          });
      countElection(before, next);
      countLeader(next);
      listeners.forEach(listener -> tell(listener, next));
    }
  }

  private static boolean hasChanged(RaftMemberStatus before, RaftMemberStatus next) {
    return before.role() != next.role()
        || before.term() != next.term()
        || !before.leader().equals(next.leader())
        || !before.members().equals(next.members())
        || !before.voters().equals(next.voters())
        || !before.condition().equals(next.condition());
  }

  private void countElection(RaftMemberStatus before, RaftMemberStatus next) {
    if (next.term() > before.term()
        && (next.role() == RaftMemberStatus.Role.CANDIDATE
            || next.role() == RaftMemberStatus.Role.LEADER)) {
      metrics.electionStarted();
    }
  }

  private void countLeader(RaftMemberStatus next) {
    if (next.leader().isPresent() && next.term() != lastTermWithLeader) {
      lastTermWithLeader = next.term();
      metrics.leaderElected();
    }
  }

  private static void tell(Consumer<RaftMemberStatus> listener, RaftMemberStatus view) {
    try {
      listener.accept(view);
    } catch (RuntimeException e) {
      LOG.error("A Raft status listener failed", e);
    }
  }
}
