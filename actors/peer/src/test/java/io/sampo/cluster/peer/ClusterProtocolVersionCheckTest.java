package io.sampo.cluster.peer;

import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MemoryStore;
import io.sampo.cluster.control.metadata.MetadataStateMachine;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation.Announce;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterProtocolVersionCheckTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final TestPeer there = TestPeer.start().as(2);
  private final TestPeer here = TestPeer.start().as(1).knowing(there);
  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine state = new MetadataStateMachine(new MemoryStore(), metadata);
  @TempDir Path storage;

  @AfterEach
  void close() {
    here.close();
    there.close();
  }

  private void announce(int index, MemberId member, String uri) {
    var peer = new PeerRegistry.Peer(member.value(), uri, "1.20.0", new UUID(1, index));
    state.apply(index, RaftLogEntryCodec.write(new Announce(peer)));
  }

  @Test
  void aPeerReadsAllOnlyWhenItHasSaidSo() throws Exception {
    var readers = versions(here);
    announce(1, member(1), here.uri());
    assertThat(readers.allPeersSupport(PeerProtocolVersions.CURRENT)).isTrue();

    announce(2, member(2), there.uri());
    assertThat(readers.allPeersSupport(PeerProtocolVersions.CURRENT)).isFalse();

    connect();
    assertThat(readers.allPeersSupport(PeerProtocolVersions.CURRENT)).isTrue();
  }

  @Test
  void theVersionOfAnUnreachablePeerSurvivesARestart() throws Exception {
    announce(1, member(2), there.uri());
    connect();
    versions(here).store();

    try (var restarted = TestPeer.start()) {
      var versions = versions(restarted);
      assertThat(versions.allPeersSupport(PeerProtocolVersions.CURRENT)).isTrue();

      var rejoined = MemberId.of(new PeerId(2), 1);
      announce(2, rejoined, there.uri());
      assertThat(versions.allPeersSupport(PeerProtocolVersions.CURRENT)).isFalse();
    }
  }

  @Test
  void aStoredVersionCountsAsAtLeastTheOldestSupportedOne() throws Exception {
    announce(1, member(2), there.uri());
    Files.writeString(storage.resolve("peer_protocols"), "2 12\n");

    assertThat(versions(here).allPeersSupport(PeerProtocolVersions.MIN_SUPPORTED)).isTrue();
  }

  @Test
  void aDamagedFileIsIgnored() throws Exception {
    announce(1, member(2), there.uri());
    Files.writeString(storage.resolve("peer_protocols"), "\0\0ä\n2 99999999999\n");

    assertThat(versions(here).allPeersSupport(PeerProtocolVersions.CURRENT)).isFalse();
  }

  private ClusterProtocolVersionCheck versions(TestPeer peer) {
    return new ClusterProtocolVersionCheck(new PeerId(1), metadata, peer.network(), storage);
  }

  private void connect() throws Exception {
    there.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    here.network()
        .ask(there.member(), PeerRpcService.JOIN, new byte[0], PATIENCE)
        .toCompletableFuture()
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }
}
