package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.network.TestCertificates;
import io.sampo.node.network.TestCertificates.Authority;
import io.sampo.node.network.TestCertificates.Issued;
import io.sampo.node.pod.Pod;
import io.sampo.node.pod.TcpPodProber;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients against a full node configured with TLS and API keys. */
class ClientSecurityTest {
  private static final int PATIENCE_MS = 30_000;
  private static final char[] PASSWORD = new char[0];
  private static final Authority AUTHORITY = TestCertificates.authority("ca");
  private static final String COLLECTIONS =
      "GET /collections HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";

  @TempDir Path folder = Path.of(".");
  private @Nullable StartedNode node;
  private int rest;
  private int grpc;

  @AfterEach
  void stop() {
    var started = node;
    if (started != null) {
      started.close();
    }
  }

  private void start(Map<String, String> variables) throws Exception {
    AUTHORITY.issue("first", "RSA").write(folder);
    Files.copy(folder.resolve("first.crt"), folder.resolve("node.crt"));
    Files.copy(folder.resolve("first.key"), folder.resolve("node.key"));
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__SERVICE__ENABLE_TLS", "true");
    environment.put("QDRANT__TLS__CERT", "node.crt");
    environment.put("QDRANT__TLS__KEY", "node.key");
    environment.put("QDRANT__TLS__CA_CERT", "ca.crt");
    var started = StartedNode.start(folder, environment);
    node = started;
    rest = started.restPort();
    grpc = started.grpcPort();
  }

  @Test
  void clientsTalkOverTlsShowTheirKeyAndSeeRenewedCertificates() throws Exception {
    start(Map.of("QDRANT__SERVICE__API_KEY", "geheim", "QDRANT__TLS__CERT_TTL", "1"));
    try (var socket = connect(rest, null)) {
      assertThat(ask(socket, COLLECTIONS)).startsWith("HTTP/1.1 401 ");
      assertThat(shown(socket)).isEqualTo("CN=first");
    }
    try (var socket = connect(rest, null)) {
      assertThat(ask(socket, COLLECTIONS + "Authorization: Bearer geheim\r\n"))
          .startsWith("HTTP/1.1 200 ");
    }
    try (var socket = connect(grpc, null, "h2")) {
      assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
      assertThat(shown(socket)).isEqualTo("CN=first");
      var startOfHugeFrame = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nzzz";
      assertThat(ask(socket, startOfHugeFrame)).contains("The frame exceeds 16384 bytes");
    }
    try (var socket = connect(rest, null)) {
      assertThat(ask(socket, COLLECTIONS + "Content-Length: 0 0\r\n")).startsWith("HTTP/1.1 400 ");
    }

    var pod = Pod.of(Map.of("POD_NAME", "db-1", "SERVICE_NAME", "127.0.0.1"));
    assertThat(new TcpPodProber(pod, "127.0.0.1", rest, 0).findMember()).isPresent();

    AUTHORITY.issue("second", "EC").write(folder);
    Files.move(
        folder.resolve("second.key"),
        folder.resolve("node.key"),
        StandardCopyOption.REPLACE_EXISTING);
    Files.move(
        folder.resolve("second.crt"),
        folder.resolve("node.crt"),
        StandardCopyOption.REPLACE_EXISTING);

    for (int port : new int[] {rest, grpc}) {
      var name = "CN=first";
      for (int i = 0; i < PATIENCE_MS && name.equals("CN=first"); i++) {
        try (var socket = connect(port, null, "h2")) {
          name = shown(socket);
        }
      }
      assertThat(name).isEqualTo("CN=second");
    }
  }

  @Test
  void clientsShowACertificateWhereThatIsWanted() throws Exception {
    start(Map.of("QDRANT__SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE", "true"));
    try (var socket = connect(rest, AUTHORITY.issue("client", "EC"))) {
      assertThat(ask(socket, COLLECTIONS)).startsWith("HTTP/1.1 200 ");
    }
    for (var stranger : new @Nullable Issued[] {null, foreign()}) {
      assertThatThrownBy(
              () -> {
                try (var socket = connect(rest, stranger)) {
                  assertThat(ask(socket, COLLECTIONS)).isEmpty();
                  throw new IOException("the connection was closed");
                }
              })
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() -> greetOverHttp2(stranger)).isInstanceOf(IOException.class);
    }
    greetOverHttp2(AUTHORITY.issue("client", "EC"));
  }

  /** Sends the preface of HTTP/2 to the gRPC port, and throws unless the server responds. */
  private void greetOverHttp2(@Nullable Issued client) throws Exception {
    try (var socket = connect(grpc, client, "h2")) {
      socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
      if (socket.getInputStream().read() < 0) {
        throw new IOException("the connection was closed");
      }
    }
  }

  private static Issued foreign() {
    return TestCertificates.authority("foreign").issue("client", "EC");
  }

  private static String ask(SSLSocket socket, String request) throws IOException {
    socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  private static String shown(SSLSocket socket) throws IOException {
    var certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
    return certificate.getSubjectX500Principal().getName();
  }

  private static SSLSocket connect(int port, @Nullable Issued own, String... protocols)
      throws IOException, GeneralSecurityException {
    var trust = TrustManagerFactory.getInstance("PKIX");
    var trusted = store();
    trusted.setCertificateEntry("ca", certificate(AUTHORITY.certificate()));
    trust.init(trusted);
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    var mine = store();
    if (own != null) {
      mine.setKeyEntry(
          "own",
          own.keys().getPrivate(),
          PASSWORD,
          new Certificate[] {certificate(own.certificate())});
    }
    keys.init(mine, PASSWORD);
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    var socket =
        (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(PATIENCE_MS);
    var parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(protocols);
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private static KeyStore store() throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static Certificate certificate(byte[] der) throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(der));
  }
}
