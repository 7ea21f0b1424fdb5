package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.wire.PeerApiKeys.Purpose;
import io.sampo.runtime.keyless.KeylessClients;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** API keys on the peer port. */
class PeerAuthenticationPolicyTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String HOST = "127.0.0.1";

  private final List<Peer> peers = new ArrayList<>();

  private record Peer(
      long id, PeerNetwork network, PeerAuthenticationPolicy auth, AtomicInteger served) {
    Peer enforcing() {
      auth.enforce();
      return this;
    }

    byte[] ask(Peer other, int bytes) {
      network.suggestAddress(other.id, other.network.address());
      return network
          .ask(other.id, PeerRpcService.STATUS, new byte[bytes], PATIENCE)
          .toCompletableFuture()
          .join();
    }
  }

  @AfterEach
  void stop() {
    peers.parallelStream().forEach(peer -> peer.network().close());
  }

  private Peer peer(String... keys) {
    return start(
        new PeerAuthenticationPolicy(
            new PeerApiKeys(List.of(keys)), true, KeylessClients.ANY, System::nanoTime));
  }

  private Peer start(PeerAuthenticationPolicy auth) {
    var settings =
        new NetworkSettings(new PeerAddress(HOST, 0), HOST, 0, PATIENCE, Optional.empty(), auth);
    var peer =
        new Peer(
            peers.size() + 1,
            PeerNetwork.start(settings, PATIENCE, System::nanoTime),
            auth,
            new AtomicInteger());
    peer.network()
        .onRequest(
            PeerRpcService.STATUS,
            body -> {
              peer.served().incrementAndGet();
              return CompletableFuture.completedFuture(body);
            });
    peer.network().identify(TestPeer.CLUSTER, peer.id());
    peers.add(peer);
    return peer;
  }

  private static void assertTalk(Peer one, Peer other) {
    assertThat(one.ask(other, 100_000)).hasSize(100_000);
    assertThat(other.ask(one, 3)).hasSize(3);
  }

  private static void assertRejected(Peer from, Peer to) {
    int before = to.served().get();
    assertThatThrownBy(() -> from.ask(to, 1)).hasCauseInstanceOf(PeerRequestException.class);
    assertThat(to.served()).hasValue(before);
  }

  @Test
  void oneKeyInCommonIsEnoughSoThatKeysCanBeRotated() {
    var both = peer("old", "new").enforcing();
    var rotated = peer("new").enforcing();

    assertTalk(peer("old").enforcing(), both);
    assertTalk(both, rotated);
    assertThat(both.network().announcedProtocol(rotated.id()))
        .contains(PeerProtocolVersions.CURRENT);
  }

  @Test
  void anEnforcingPeerNeitherServesNorAsksOneWithAnotherKeyOrNone() {
    var member = peer("key").enforcing();

    for (var other : List.of(peer("wrong"), peer())) {
      assertRejected(other, member);
      assertRejected(member, other);
      assertThat(member.network().announcedProtocol(other.id())).isEmpty();
    }
  }

  @Test
  void enforcementWaitsForAllMembersAndThenEndsUnauthenticatedConnections() {
    var self = peer("key");
    var upgraded = peer("key");
    var earlier = peer();
    var different = peer("other");
    self.auth().members(ids(upgraded, earlier, different));

    List.of(upgraded, earlier, different).forEach(other -> assertTalk(self, other));
    assertThat(self.auth().isEnforced()).isFalse();

    self.auth().members(ids(upgraded));
    assertThat(self.auth().isEnforced()).isTrue();
    assertRejected(earlier, self);
    assertRejected(different, self);
    assertTalk(self, upgraded);
  }

  @Test
  void aJoinerEnforcesAsSoonAsOneMemberDoesEvenIfAnotherIsDown() {
    var joiner = peer("key");
    var member = peer("key").enforcing();
    joiner.auth().members(Set.of(member.id(), 99L));

    joiner.ask(member, 1);

    assertThat(joiner.auth().isEnforced()).isTrue();
  }

  @Test
  void aPeerThatIsToldNotToEnforceStillAuthenticates() {
    var lenient =
        start(
            new PeerAuthenticationPolicy(
                new PeerApiKeys(List.of("key")), false, KeylessClients.ANY, System::nanoTime));
    var member = peer("key").enforcing();
    lenient.auth().members(ids(member));

    assertTalk(lenient, member);
    assertTalk(lenient, peer());
    assertThat(lenient.auth().clusterAuthenticates()).isTrue();
  }

  @Test
  void aProofIsValidForOneChallengeAndPurpose() {
    var keys = new PeerApiKeys(List.of("secret"));
    var nonce = PeerApiKeys.nonce();
    var proof = keys.prove(Purpose.CONNECT, nonce);

    assertThat(keys.verify(Purpose.CONNECT, nonce, proof)).isTrue();
    assertThat(keys.verify(Purpose.ACCEPT, nonce, proof)).isFalse();
    assertThat(keys.verify(Purpose.CONNECT, PeerApiKeys.nonce(), proof)).isFalse();
    assertThat(keys.toString()).doesNotContain("secret");
  }

  @Test
  void anUnauthenticatedConnectionIsClosedAfterALargeFrameManyFramesOrSilence() throws IOException {
    var address = peer("key").enforcing().network().address();
    var greeting = bytes(new Frame(Frame.Kind.GREETING, (byte) 2, 9, 0, 1, "a:1".getBytes(UTF_8)));
    try (var silent = new Socket(address.host(), address.port());
        var large = new Socket(address.host(), address.port());
        var chatty = new Socket(address.host(), address.port())) {
      large.getOutputStream().write(greeting);
      large.getOutputStream().write(ByteBuffer.allocate(4).putInt(2_000).array());
      var probes = ByteBuffer.allocate(greeting.length + 50 * Frame.START_BYTES).put(greeting);
      while (probes.hasRemaining()) {
        probes.put(bytes(Frame.probe()));
      }
      chatty.getOutputStream().write(probes.array());

      // An idle connection would get a probe, and each probe an echo, before the end.
      int challengeBytes = Frame.START_BYTES + 1 + PeerApiKeys.NONCE_BYTES;
      assertThat(bytesUntilClosed(large)).isLessThanOrEqualTo(challengeBytes);
      assertThat(bytesUntilClosed(chatty)).isLessThan(challengeBytes + 5 * Frame.START_BYTES);
      assertThat(bytesUntilClosed(silent)).isLessThanOrEqualTo(Frame.START_BYTES);
    }
  }

  private static int bytesUntilClosed(Socket socket) throws IOException {
    socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
    try {
      return socket.getInputStream().readAllBytes().length;
    } catch (SocketException e) {
      assertThat(e).hasMessageContaining("reset");
      return 0;
    }
  }

  private static byte[] bytes(Frame frame) {
    var all = ByteBuffer.allocate(Integer.BYTES + frame.bytes());
    List.of(frame.toBuffers()).forEach(all::put);
    return all.array();
  }

  private static Set<Long> ids(Peer... members) {
    return Set.copyOf(List.of(members).stream().map(Peer::id).toList());
  }
}
