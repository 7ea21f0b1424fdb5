package io.sampo.node.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.ConnectError.Kind;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.network.TestCertificates;
import io.sampo.runtime.keyless.KeylessClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the peer network remembers of failed connections, on loopback. */
class ConnectErrorTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String HOST = "127.0.0.1";
  private static final String PAST = "20210101000000Z";

  private final TestCertificates.Authority authority = TestCertificates.authority("ca");
  private final List<PeerNetwork> peers = new ArrayList<>();

  @TempDir Path folder = Path.of(".");

  @AfterEach
  void stop() {
    peers.forEach(PeerNetwork::close);
  }

  private PeerNetwork peer(Optional<PeerTlsEngineFactory> tls, PeerAuthenticationPolicy auth) {
    var settings = new NetworkSettings(new PeerAddress(HOST, 0), HOST, 0, PATIENCE, tls, auth);
    var network = PeerNetwork.start(settings, PATIENCE, System::nanoTime);
    peers.add(network);
    network.identify(new UUID(1, 2), peers.size());
    network.onRequest(PeerRpcService.PROPOSE, CompletableFuture::completedFuture);
    return network;
  }

  private PeerNetwork plain() {
    return peer(Optional.empty(), PeerAuthenticationPolicy.NONE);
  }

  private PeerNetwork with(TestCertificates.Issued issued, TestCertificates.Authority trusted)
      throws Exception {
    var files = issued.write(Files.createTempDirectory(folder, "peer"));
    Files.writeString(files.authority(), trusted.pem());
    return peer(
        Optional.of(new TlsEngineFactory(files.reloadedAfter(Optional.empty()), System::nanoTime)),
        PeerAuthenticationPolicy.NONE);
  }

  private PeerNetwork valid() throws Exception {
    return with(authority.issue("valid", "EC"), authority);
  }

  private PeerNetwork withKey(String key) {
    var auth =
        new PeerAuthenticationPolicy(
            new PeerApiKeys(List.of(key)), true, KeylessClients.ANY, System::nanoTime);
    auth.enforce();
    return peer(Optional.empty(), auth);
  }

  private static Optional<Kind> attempt(PeerNetwork from, long member, PeerAddress at) {
    from.suggestAddress(member, at);
    from.ask(member, PeerRpcService.PROPOSE, new byte[0], PATIENCE)
        .handle((_, _) -> true)
        .toCompletableFuture()
        .join();
    return from.failureOf(member).map(failure -> failure.error().kind());
  }

  private Optional<Kind> attempt(PeerNetwork from, PeerNetwork to) {
    return attempt(from, peers.indexOf(to) + 1, to.address());
  }

  @Test
  void bothEndsLearnOfAnExpiredCertificate() throws Exception {
    var valid = valid();
    var expired = with(authority.issueUntil("expired", PAST), authority);

    assertThat(attempt(valid, expired)).contains(Kind.CERTIFICATE_EXPIRED);
    assertThat(attempt(expired, valid)).contains(Kind.OWN_CERTIFICATE_REJECTED);
  }

  @Test
  void certificatesThatExpireTogetherRejectNoPeer() throws Exception {
    var one = with(authority.issueUntil("one", PAST), authority);
    var other = with(authority.issueUntil("other", PAST), authority);

    assertThat(attempt(one, other).orElseThrow().isRejection()).isFalse();
  }

  @Test
  void bothEndsLearnOfACertificateFromAnotherAuthority() throws Exception {
    var valid = valid();
    var foreign = with(TestCertificates.authority("other").issue("foreign", "EC"), authority);

    assertThat(attempt(valid, foreign)).contains(Kind.CERTIFICATE_UNTRUSTED);
    assertThat(attempt(foreign, valid)).contains(Kind.OWN_CERTIFICATE_REJECTED);
  }

  @Test
  void peersThatDistrustEachOtherAreRejected() throws Exception {
    var other = TestCertificates.authority("other");
    var foreign = with(other.issue("foreign", "EC"), other);

    assertThat(attempt(foreign, valid()).orElseThrow().isRejection()).isTrue();
  }

  @Test
  void aDifferentOrMissingKeyIsNamedAtBothEnds() {
    var one = withKey("one");
    var other = withKey("other");
    var keyless = plain();

    assertThat(attempt(one, other)).contains(Kind.WRONG_KEY);
    assertThat(attempt(one, keyless)).contains(Kind.WRONG_KEY);
    assertThat(attempt(keyless, one)).contains(Kind.WRONG_KEY);
  }

  @Test
  void aStoppedPeerRefusesUntilItIsReachedAgain() throws Exception {
    var one = valid();
    var other = valid();
    var stopped = plain();
    stopped.close();
    peers.remove(stopped);

    assertThat(attempt(one, 2, stopped.address())).contains(Kind.REFUSED);
    assertThat(attempt(one, other)).isEmpty();
  }

  @Test
  void anotherMemberAtTheAddressIsAStranger() {
    assertThat(attempt(plain(), 7, plain().address())).contains(Kind.STRANGER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWebServerAtTheAddressIsAStranger(boolean encrypted) throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var serving = Thread.startVirtualThread(() -> respondOnce(server));
      var address = new PeerAddress(HOST, server.getLocalPort());

      assertThat(attempt(encrypted ? valid() : plain(), 7, address)).contains(Kind.STRANGER);
      serving.join();
    }
  }

  private static void respondOnce(ServerSocket server) {
    try (var socket = server.accept()) {
      socket
          .getOutputStream()
          .write("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
      socket.getInputStream().readAllBytes();
    } catch (IOException _) {
      // the peer has reset the connection
    }
  }
}
