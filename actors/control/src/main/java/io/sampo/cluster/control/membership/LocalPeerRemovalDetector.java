package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this peer was removed from the cluster, so that it stops consensus instead of
 * starting elections forever. It must not stop while the group may need its vote, and the leader
 * does not tell a member that its removal is committed. So the peer asks the others, once its log
 * shows a removal or it has no leader.
 */
public final class LocalPeerRemovalDetector {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPeerRemovalDetector.class);
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

  /** After this long without a Raft leader, this peer asks the others whether it was removed. */
  private static final Duration LEADERLESS_TIMEOUT = Duration.ofSeconds(4);

  /** Peers asked per check. In a larger cluster they take turns. */
  private static final int MAX_ASKED = 5;

  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final PeerStatusService status;
  private final Scheduler scheduler;
  private final Runnable onRemoval;
  private final AtomicBoolean removed = new AtomicBoolean();
  private long leaderSeenNanos;
  private int lastAsked;

  /** Starts watching for removal, and calls {@code onRemoval} once, on any thread. */
  public static void start(
      RaftGroup group,
      ClusterStateHolder metadata,
      PeerStatusService status,
      Scheduler scheduler,
      Runnable onRemoval) {
    var watch = new LocalPeerRemovalDetector(group, metadata, status, scheduler, onRemoval);
    watch.leaderSeenNanos = scheduler.nanoTime();
    scheduler.repeat(PERIOD, watch::executeUntilStopped, watch::check);
  }

  private LocalPeerRemovalDetector(
      RaftGroup group,
      ClusterStateHolder metadata,
      PeerStatusService status,
      Scheduler scheduler,
      Runnable onRemoval) {
    this.group = group;
    this.metadata = metadata;
    this.status = status;
    this.scheduler = scheduler;
    this.onRemoval = onRemoval;
  }

  /** Ends the repetition by dropping its next task. */
  private void executeUntilStopped(Runnable task) {
    if (!removed.get() && !(group.view().condition() instanceof Condition.Stopped)) {
      scheduler.execute(task);
    }
  }

  private void check() {
    var view = group.view();
    long now = scheduler.nanoTime();
    var peers = metadata.state().peers();
    if (peers.isLeaving(view.self().peer()) || peers.wasRemoved(view.self())) {
      askOthers(view.self());
    } else if (view.leader().isPresent()) {
      leaderSeenNanos = now;
    } else if (now - leaderSeenNanos > LEADERLESS_TIMEOUT.toNanos()) {
      askOthers(view.self());
    }
  }

  private void askOthers(MemberId self) {
    var peers = List.copyOf(metadata.state().peers().known().values());
    for (int i = 0; i < Math.min(peers.size(), MAX_ASKED); i++) {
      lastAsked = (lastAsked + 1) % peers.size();
      var peer = peers.get(lastAsked);
      if (!peer.memberId().equals(self)) {
        status
            .ask(peer.memberId(), REQUEST_TIMEOUT)
            .thenAccept(report -> {
              if (report.showsRemovalOf(self) && !report.askerMayVote()) {
                removed("peer " + peer.memberId());
              }
            })
            .exceptionally(_ -> null);
      }
    }
  }

  private void removed(String reason) {
    if (removed.compareAndSet(false, true)) {
      LOG.warn(
          "This peer was removed from its cluster, according to {}. Restart it with --bootstrap to rejoin",
          reason);
      try {
        onRemoval.run();
      } catch (StorageException e) {
        LOG.warn("Cannot record this peer's removal: {}", e.getMessage());
      }
    }
  }
}
