package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this peer was removed from the cluster. The peer normally sees the removal in its
 * own Raft log. It may have been offline at the time, so it also asks other peers when it has no
 * leader. A removed peer stops consensus instead of starting elections forever.
 */
public final class LocalPeerRemovalDetector {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPeerRemovalDetector.class);
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

  /** After this long without a Raft leader, this peer asks the others whether it was removed. */
  private static final Duration LEADERLESS_TIMEOUT = Duration.ofSeconds(4);

  /**
   * How long a removed peer keeps Raft running. If the peer is the leader, it needs this time to
   * commit its own removal.
   */
  private static final Duration REMOVAL_GRACE_PERIOD = Duration.ofSeconds(3);

  /** Peers asked per check. In a larger cluster they take turns. */
  private static final int MAX_ASKED = 5;

  private final RaftGroup group;
  private final ClusterStateHolder metadata;
  private final PeerStatusService status;
  private final Scheduler scheduler;
  private final Runnable onRemoval;
  private final AtomicBoolean removed = new AtomicBoolean();
  private long leaderSeenNanos;
  private long missingSinceNanos;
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
    watch.later();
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

  private void later() {
    scheduler.later(PERIOD, this::check);
  }

  private void check() {
    var view = group.view();
    if (removed.get() || view.condition() instanceof Condition.Stopped) {
      return;
    }
    long now = scheduler.nanoTime();
    if (metadata.state().peers().wasRemoved(view.self())) {
      missingSinceNanos = missingSinceNanos == 0 ? now : missingSinceNanos;
      if (!view.members().contains(view.self())
          || now - missingSinceNanos > REMOVAL_GRACE_PERIOD.toNanos()) {
        removed("its Raft log");
      }
    } else if (view.leader().isPresent()) {
      leaderSeenNanos = now;
    } else if (now - leaderSeenNanos > LEADERLESS_TIMEOUT.toNanos()) {
      askOthers(view.self());
    }
    later();
  }

  private void askOthers(MemberId self) {
    var peers = List.copyOf(metadata.state().peers().known().values());
    for (int i = 0; i < Math.min(peers.size(), MAX_ASKED); i++) {
      lastAsked = (lastAsked + 1) % peers.size();
      var peer = peers.get(lastAsked);
      if (!peer.memberId().equals(self)) {
        status
            .ask(PeerAddress.of(peer.uri()), REQUEST_TIMEOUT)
            .thenAccept(report -> {
              if (report.showsRemovalOf(self)) {
                removed("peer " + peer.memberId());
              }
            })
            .exceptionally(_ -> null);
      }
    }
  }

  private void removed(String why) {
    if (removed.compareAndSet(false, true)) {
      LOG.warn(
          "This peer was removed from its cluster, according to {}. Restart it with --bootstrap to rejoin",
          why);
      onRemoval.run();
    }
  }
}
