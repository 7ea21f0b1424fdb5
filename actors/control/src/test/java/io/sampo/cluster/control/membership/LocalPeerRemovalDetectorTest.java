package io.sampo.cluster.control.membership;

import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LocalPeerRemovalDetectorTest {
  /**
   * Builds a peer list that records peer 5's latest incarnation, and contains that peer if {@code
   * known}.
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
  void anEarlierIncarnationOfARejoinedPeerIsRemoved() {
    assertThat(book(2, true).wasRemoved(life(1))).isTrue();
  }

  @Test
  void aNewPeerMissingFromAStalePeerListIsNotRemoved() {
    assertThat(book(1, false).wasRemoved(life(2))).isFalse();
    assertThat(PeerRegistry.NONE.wasRemoved(life(0))).isFalse();
  }
}
