package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRequestException;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.config.PeerUri;
import io.sampo.node.config.PekkoConfig;
import io.sampo.node.network.TestCertificates;
import io.sampo.node.network.TestCertificates.Authority;
import io.sampo.node.network.TestCertificates.Issued;
import io.sampo.node.startup.StartFailure;
import io.sampo.runtime.keyless.KeylessClients;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests peer connections over loopback TCP with the node's real configuration. */
class PeerSecurityTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Longer than a TLS handshake takes on loopback. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private static final Authority AUTHORITY = TestCertificates.authority("ca");

  @TempDir Path folder = Path.of(".");
  private final List<Peer> peers = new ArrayList<>();
  private final List<String> heard = new CopyOnWriteArrayList<>();

  /** A test peer that responds to every request. */
  private record Peer(long id, PeerNetwork network) {
    String ask(Peer other, String request, Duration limit) throws Exception {
      network.suggestAddress(other.id, other.network.address());
      return new String(
          network
              .ask(other.id, PeerRpcService.STATUS, request.getBytes(UTF_8), limit)
              .toCompletableFuture()
              .get(PATIENCE.toSeconds(), TimeUnit.SECONDS),
          UTF_8);
    }
  }

  private @Nullable Peer first;

  /** Returns the trusted peer that the others connect to, starting it on first use. */
  private Peer own() throws StartFailure {
    var started = first;
    if (started == null) {
      started = secure(AUTHORITY.issue("a", "RSA"));
      first = started;
    }
    return started;
  }

  @Test
  void aPeerReachesItsOwnPortOverTls() throws Exception {
    var network = own().network();

    var response =
        network.askUnlessSuspected(
            own().id(), PeerRpcService.STATUS, "x".getBytes(UTF_8), PATIENCE);

    assertThat(response.toCompletableFuture().get()).asString(UTF_8).isEqualTo("x");
  }

  @AfterEach
  void end() {
    peers.forEach(peer -> peer.network().close());
  }

  private Peer secure(Issued issued) throws StartFailure {
    issued.write(folder);
    return start(
        Map.of(
            "QDRANT__CLUSTER__P2P__ENABLE_TLS",
            "true",
            "QDRANT__TLS__CERT",
            issued.name() + ".crt",
            "QDRANT__TLS__KEY",
            issued.name() + ".key",
            "QDRANT__TLS__CA_CERT",
            "ca.crt"),
        issued.name());
  }

  private Peer start(Map<String, String> variables, String name) throws StartFailure {
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__CLUSTER__ENABLED", "true");
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    var loaded = ConfigLoader.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    var settings = ((ConfigLoadResult.Valid) loaded).settings();
    var network = PeerNetwork.start(onAnyPort(settings), Duration.ofSeconds(30), System::nanoTime);
    network.onRequest(
        PeerRpcService.STATUS,
        request -> {
          heard.add(name + " " + new String(request, UTF_8));
          return CompletableFuture.completedFuture(request);
        });
    var peer = new Peer(peers.size() + 1, network);
    network.identify(new UUID(1, 2), peer.id());
    peers.add(peer);
    return peer;
  }

  private static NetworkSettings onAnyPort(NodeSettings settings) throws StartFailure {
    var given =
        ModuleSettingsFactory.network(
            settings, PeerUri.parse("http://127.0.0.1:6335"), KeylessClients.ANY);
    return new NetworkSettings(
        new PeerAddress(given.self().host(), 0),
        given.bindHost(),
        0,
        given.connectTimeout(),
        given.security(),
        PeerAuthenticationPolicy.NONE);
  }

  @Test
  void aPeerListensWhereItsServiceDoesAndIsReachedByItsUri() throws Exception {
    var environment =
        Map.of(
            "QDRANT__CLUSTER__ENABLED", "true",
            "QDRANT__SERVICE__HOST", "10.0.0.7",
            "QDRANT__CLUSTER__P2P__PORT", "6399",
            "QDRANT__CLUSTER__CONNECTION_TIMEOUT_MS", "700");
    var loaded = (ConfigLoadResult.Valid) ConfigLoader.load(folder, environment, Optional.empty());

    assertThat(
            ModuleSettingsFactory.network(
                loaded.settings(), PeerUri.parse("http://node-0:7335"), KeylessClients.ANY))
        .usingRecursiveComparison()
        .ignoringFields("auth")
        .isEqualTo(
            new NetworkSettings(
                new PeerAddress("node-0", 7335),
                "10.0.0.7",
                6399,
                Duration.ofMillis(700),
                Optional.empty(),
                PeerAuthenticationPolicy.NONE));
  }

  @Test
  void peersMayHaveAnInterfaceOfTheirOwn() throws Exception {
    var environment = Map.of("QDRANT__CLUSTER__P2P__HOST", "10.0.0.8");
    var settings =
        ((ConfigLoadResult.Valid) ConfigLoader.load(folder, environment, Optional.empty()))
            .settings();
    assertThat(
            ModuleSettingsFactory.network(
                    settings, PeerUri.parse("http://node-0:7335"), KeylessClients.ANY)
                .bindHost())
        .isEqualTo("10.0.0.8");
    assertThat(
            PekkoConfig.control(settings, "node-0", 0)
                .getString("pekko.remote.artery.bind.hostname"))
        .isEqualTo("10.0.0.8");
  }

  private void assertTalk(Peer one, Peer other) throws Exception {
    assertThat(one.ask(other, "there", PATIENCE)).isEqualTo("there");
    assertThat(other.ask(one, "and back", PATIENCE)).isEqualTo("and back");
  }

  private static void assertSilence(Peer from, Peer to) {
    assertThatThrownBy(() -> from.ask(to, "in vain", SILENCE))
        .cause()
        .isInstanceOfAny(TimeoutException.class, PeerRequestException.class);
  }

  @Test
  void peersOfOneAuthorityTalkWhateverTheirNameAndKey() throws Exception {
    var other = secure(AUTHORITY.issue("b", "EC"));
    var third = secure(AUTHORITY.issue("c", "RSA"));

    assertTalk(own(), other);
    assertTalk(other, third);
    assertTalk(third, own());
  }

  @Test
  void aCertificateFromAnotherCaIsRejectedWithoutAffectingOthers() throws Exception {
    var other = secure(AUTHORITY.issue("b", "EC"));
    var foreign = TestCertificates.authority("foreign").issue("intruder", "RSA");
    foreign.write(folder);
    Files.writeString(folder.resolve("foreign.crt"), AUTHORITY.pem());
    var intruder = // trusts the cluster's CA, but its certificate is from another CA
        start(
            Map.of(
                "QDRANT__CLUSTER__P2P__ENABLE_TLS", "true",
                "QDRANT__TLS__CERT", "intruder.crt",
                "QDRANT__TLS__KEY", "intruder.key",
                "QDRANT__TLS__CA_CERT", "foreign.crt"),
            "intruder");

    assertSilence(intruder, own());
    assertSilence(own(), intruder);

    assertTalk(own(), other);
    assertThat(heard).noneMatch(request -> request.contains("in vain"));
  }

  @Test
  void aPlaintextPeerIsRejectedWithoutAffectingOthers() throws Exception {
    var other = secure(AUTHORITY.issue("b", "EC"));
    var plain = start(Map.of(), "plain");

    assertSilence(plain, own());
    assertSilence(own(), plain);

    assertTalk(own(), other);
    assertThat(heard).noneMatch(request -> request.contains("in vain"));
  }

  @Test
  void aPeerWithoutACertificateIsRejected() throws Exception {
    var other = secure(AUTHORITY.issue("b", "EC"));
    var context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new TrustsAll()}, new SecureRandom());
    for (var protocol : new String[] {"TLSv1.3", "TLSv1.2"}) {
      try (var socket =
          (SSLSocket)
              context
                  .getSocketFactory()
                  .createSocket(
                      own().network().address().host(), own().network().address().port())) {
        socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
        socket.setEnabledProtocols(new String[] {protocol});
        assertThatThrownBy(
                () -> {
                  // with TLS 1.3 the server rejects the client only after the handshake
                  socket.startHandshake();
                  assertThat(socket.getInputStream().read()).as("bytes of a peer").isNegative();
                  throw new IOException("the connection was closed");
                })
            .as("%s", protocol)
            .isInstanceOf(IOException.class);
      }
    }
    assertTalk(own(), other);
  }

  /** A trust manager that accepts any certificate. */
  private static final class TrustsAll extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
