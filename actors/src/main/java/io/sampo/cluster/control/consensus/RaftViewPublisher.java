package io.sampo.cluster.control.consensus;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the member's Raft status and notifies listeners. Only the Raft thread updates it. */
final class RaftViewPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(RaftViewPublisher.class);

  private final RaftCounters counters;
  private final RaftListener events;
  private final List<Consumer<RaftView>> listeners = new CopyOnWriteArrayList<>();
  private volatile RaftView view;

  /** The latest term for which this member has seen a leader. */
  private int ledTerm;

  RaftViewPublisher(RaftView first, RaftCounters counters, RaftListener events) {
    this.view = first;
    this.counters = counters;
    this.events = events;
  }

  RaftView view() {
    return view;
  }

  void listen(Consumer<RaftView> listener) {
    listeners.add(listener);
  }

  /** Publishes a view. Listeners see changes of role, term, leader, membership or health. */
  void publish(RaftView next) {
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
            case RaftView.Condition.Working _ -> "running";
            case RaftView.Condition.Stopped _ -> "stopped";
            case RaftView.Condition.Failed _ -> "failed";
          });
      countElection(before, next);
      countLeader(next);
      listeners.forEach(listener -> tell(listener, next));
    }
  }

  private static boolean hasChanged(RaftView before, RaftView next) {
    return before.role() != next.role()
        || before.term() != next.term()
        || !before.leader().equals(next.leader())
        || !before.members().equals(next.members())
        || !before.voters().equals(next.voters())
        || !before.condition().equals(next.condition());
  }

  private void countElection(RaftView before, RaftView next) {
    if (next.term() > before.term()
        && (next.role() == RaftView.Role.CANDIDATE || next.role() == RaftView.Role.LEADER)) {
      counters.elections.increment();
      events.electionStarted();
    }
  }

  private void countLeader(RaftView next) {
    if (next.leader().isPresent() && next.term() != ledTerm) {
      ledTerm = next.term();
      events.leaderElected();
    }
  }

  private static void tell(Consumer<RaftView> listener, RaftView view) {
    try {
      listener.accept(view);
    } catch (RuntimeException e) {
      LOG.error("A Raft status listener failed", e);
    }
  }
}
