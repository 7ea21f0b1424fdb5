package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.job.ManualScheduler;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LocalPeerRemovalDetectorTest {
  private static final MemberId STAYS = member(1);
  private static final MemberId LEAVES = member(2);

  /** A cluster with an older release deletes the registry entry while the peer still votes. */
  @Test
  void aPeerStopsOnlyWhenAnotherConfirmsThatItsVoteIsGone() {
    try (var leader = new StatusTestPeer(STAYS, FakeGroup.leading(STAYS, LEAVES));
        var removed =
            new StatusTestPeer(LEAVES, FakeGroup.following(LEAVES, Optional.of(STAYS), STAYS))) {
      for (var peer : List.of(leader, removed)) {
        peer.knows(STAYS, leader.address());
        peer.knows(LEAVES, removed.address());
        peer.executes(new CatalogCommand.RemovePeer(LEAVES.peer(), false));
      }
      roundTrip(removed);
      var stopped = new CompletableFuture<Void>();
      var scheduler = new ManualScheduler();
      removed.detectRemoval(scheduler, () -> stopped.complete(null));

      scheduler.run(1);
      // Responses arrive in order, so the detector has had its own after this one.
      roundTrip(removed);
      assertThat(stopped).isNotDone();

      leader.see(FakeGroup.leading(STAYS));
      for (int check = 0; check < 30 && !stopped.isDone(); check++) {
        scheduler.run(1);
        roundTrip(removed);
      }
      assertThat(stopped).isDone();
    }
  }

  @Test
  void checksGoOnAfterOneHasFailed() {
    var view = FakeGroup.leading(STAYS);
    var checks = new AtomicInteger();
    var group =
        new FakeGroup(view)
            .see(() -> {
              if (checks.incrementAndGet() == 1) {
                throw new IllegalStateException("as the test says");
              }
              return view;
            });
    var scheduler = new ManualScheduler();
    var metadata = new ClusterStateHolder(ClusterState.EMPTY, scheduler);
    try (var peer = new StatusTestPeer(STAYS, view)) {
      LocalPeerRemovalDetector.start(group, metadata, peer.status(), scheduler, () -> {});

      scheduler.run(2);
    }

    assertThat(checks).hasValue(2);
  }

  private static void roundTrip(StatusTestPeer from) {
    from.status().ask(STAYS, Duration.ofSeconds(30)).toCompletableFuture().join();
  }

  /**
   * Builds a peer list that records peer 5's latest join, and contains that peer if {@code known}.
   */
  private static PeerRegistry book(int newestLife, boolean known) {
    var lives = new TreeMap<Long, Integer>();
    lives.put(5L, newestLife);
    var peers = new TreeMap<Long, PeerRegistry.Peer>();
    if (known) {
      peers.put(
          5L, new PeerRegistry.Peer(life(newestLife).value(), "http://p5", "1", new UUID(1, 1)));
    }
    return new PeerRegistry(peers, lives);
  }

  private static MemberId life(int number) {
    return MemberId.of(member(5).peer(), number);
  }

  @Test
  void aListedPeerIsNotRemoved() {
    assertThat(book(2, true).wasRemoved(life(2))).isFalse();
  }

  @Test
  void aPeerThatLeftThePeerListIsRemoved() {
    assertThat(book(2, false).wasRemoved(life(2))).isTrue();
  }

  @Test
  void anEarlierMemberOfARejoinedPeerIsRemoved() {
    assertThat(book(2, true).wasRemoved(life(1))).isTrue();
  }

  @Test
  void aNewPeerMissingFromAStalePeerListIsNotRemoved() {
    assertThat(book(1, false).wasRemoved(life(2))).isFalse();
    assertThat(PeerRegistry.NONE.wasRemoved(life(0))).isFalse();
  }
}
