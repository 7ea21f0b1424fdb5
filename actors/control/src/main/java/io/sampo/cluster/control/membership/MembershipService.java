package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.LeaderPollTimer;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftGroup;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles Raft membership with the peer registry while this peer leads. It runs on one thread,
 * and every wait has a timeout.
 */
public final class MembershipService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipService.class);
  private static final Duration PERIOD = Duration.ofMillis(200);

  /**
   * The interval between membership reconciliations while peers are joining. Each peer needs two
   * steps: it is added as a learner and then promoted to voter.
   */
  private static final Duration BUSY_PERIOD = Duration.ofMillis(50);

  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(4);

  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final MembershipChangePlanner planner;
  private final Runnable storeVersions;
  private final Thread thread;
  private volatile boolean closed;

  /** Starts the membership thread, which also has the peers' protocol versions stored. */
  public MembershipService(
      RaftGroup group,
      ClusterStateHolder metadata,
      MembershipChangePlanner planner,
      Runnable storeVersions) {
    this.group = group;
    this.metadata = metadata;
    this.planner = planner;
    this.storeVersions = storeVersions;
    this.thread = Thread.ofPlatform().daemon().name("sampo-membership").start(this::run);
  }

  private void run() {
    var timer = LeaderPollTimer.following(group);
    while (!closed) {
      try {
        boolean busy = false;
        try {
          busy = step();
        } catch (RuntimeException e) {
          LOG.warn("Failed to reconcile Raft membership; retrying", e);
        }
        timer.await(busy ? BUSY_PERIOD : PERIOD, busy);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Attempts the next membership change, and returns true if more work may follow soon. */
  private boolean step() throws InterruptedException {
    storeVersions.run();
    var view = group.view();
    var state = metadata.state();
    var departed = planner.departed(view, state.peers()).orElse(null);
    if (departed != null) {
      var operation = RaftLogEntryCodec.write(new RaftLogOperation.Deregister(departed.value()));
      if (succeeds(group.propose(operation), "deregister peer " + departed)) {
        LOG.info("Peer {} has left the cluster", departed);
      }
      return true;
    }
    var change = planner.next(view, state.peers(), state.catalog()).orElse(null);
    if (change != null && succeeds(group.change(change), describe(change))) {
      LOG.info("Raft membership change committed: {}", describe(change));
    }
    return change != null || planner.awaitsLearner(view);
  }

  private static String describe(MembershipChange change) {
    return switch (change) {
      case MembershipChange.AddLearner(var member) -> "add peer " + member + " as a learner";
      case MembershipChange.Promote(var member) -> "promote peer " + member + " to voter";
      case MembershipChange.Demote(var member) -> "demote peer " + member + " to learner";
      case MembershipChange.Remove(var member) -> "remove peer " + member;
    };
  }

  private static boolean succeeds(CompletionStage<?> step, String action)
      throws InterruptedException {
    try {
      step.toCompletableFuture().get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Cannot {} yet: {}", action, e.toString());
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
