package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.LeaderPollTimer;
import io.sampo.cluster.raft.MemberId;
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

  private final Dependencies dependencies;
  private final Thread thread;
  private volatile boolean closed;

  /**
   * The collaborators of the membership service.
   *
   * @param storeVersions persists the peers' protocol versions, which the planner needs after a
   *     restart
   */
  public record Dependencies(
      RaftGroup group,
      ClusterStateHolder metadata,
      MembershipChangePlanner planner,
      Runnable storeVersions) {}

  /** Starts the membership thread. */
  public static MembershipService start(Dependencies dependencies) {
    return new MembershipService(dependencies);
  }

  private MembershipService(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.thread = Thread.ofPlatform().daemon().name("sampo-membership").start(this::run);
  }

  private void run() {
    var timer = LeaderPollTimer.following(dependencies.group());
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
    dependencies.storeVersions().run();
    var view = dependencies.group().view();
    var state = dependencies.metadata().state();
    var departed = dependencies.planner().departed(view, state.peers());
    if (departed.isPresent()) {
      deregister(departed.get());
      return true;
    }
    var change = dependencies.planner().next(view, state.peers(), state.catalog());
    if (change.isPresent()) {
      try {
        await(dependencies.group().change(change.get()), STEP_TIMEOUT);
        LOG.info("Raft membership change committed: {}", describe(change.get()));
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("Cannot {} yet: {}", describe(change.get()), e.toString());
      }
    }
    return change.isPresent() || dependencies.planner().awaitsLearner(view);
  }

  private void deregister(MemberId member) throws InterruptedException {
    var operation = RaftLogEntryCodec.write(new RaftLogOperation.Deregister(member.value()));
    try {
      await(dependencies.group().propose(operation), STEP_TIMEOUT);
      LOG.info("Peer {} has left the cluster", member);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Cannot deregister peer {} yet: {}", member, e.toString());
    }
  }

  private static String describe(MembershipChange change) {
    return switch (change) {
      case MembershipChange.AddLearner(var member) -> "add peer " + member + " as a learner";
      case MembershipChange.Promote(var member) -> "promote peer " + member + " to voter";
      case MembershipChange.Demote(var member) -> "demote peer " + member + " to learner";
      case MembershipChange.Remove(var member) -> "remove peer " + member;
    };
  }

  private static <T> T await(CompletionStage<T> stage, Duration limit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
