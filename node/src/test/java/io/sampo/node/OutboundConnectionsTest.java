package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.network.ClientSslContexts;
import io.sampo.node.network.OutboundConnector;
import io.sampo.node.network.TestCertificates;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a node that has a private CA and requires client certificates. */
class OutboundConnectionsTest {
  private static final String PROXY_CREDENTIALS = "Proxy-Authorization: Basic bWU6cEBzcw==";

  @TempDir static Path folder;
  private static TestCertificates.PemFiles files;
  private static StartedNode node;
  private static RestClient client;

  private final AtomicLong nanos = new AtomicLong();

  @BeforeAll
  static void start() throws Exception {
    files = TestCertificates.authority("ca").issue("localhost", "EC").write(folder);
    node = StartedNode.start(folder, settings());
    var identity = new ClientSslContexts.Identity(files.certificate(), files.key());
    client =
        new RestClient(
            URI.create("https://localhost:" + node.restPort()),
            Optional.empty(),
            Optional.of(
                ClientSslContexts.create(Optional.of(files.authority()), Optional.of(identity))),
            Optional.empty(),
            Duration.ofMinutes(1));
    put("/collections/c", "{'vectors': {'size': 1, 'distance': 'Dot'}}");
    put("/collections/c/points?wait=true", "{'points': [{'id': 1, 'vector': [1]}]}");
  }

  @AfterAll
  static void stop() {
    client.close();
    node.close();
  }

  /** Returns the node's variables, with further ones in pairs. */
  private static Map<String, String> settings(String... pairs) {
    var variables = new HashMap<String, String>();
    variables.put("QDRANT__SERVICE__ENABLE_TLS", "true");
    variables.put("QDRANT__SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE", "true");
    variables.put("QDRANT__TLS__CERT", files.certificate().toString());
    variables.put("QDRANT__TLS__KEY", files.key().toString());
    variables.put("QDRANT__TLS__CA_CERT", files.authority().toString());
    for (int i = 0; i < pairs.length; i += 2) {
      variables.put(pairs[i], pairs[i + 1]);
    }
    return variables;
  }

  private static void put(String path, String json) throws Exception {
    client.exchange("PUT", path, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), 1 << 16);
  }

  private static Path writeOtherAuthority(Path parent) throws IOException {
    return Files.writeString(
        parent.resolve("other.pem"), TestCertificates.authority("other").pem());
  }

  private HttpConnector connector(String... pairs) {
    var loaded =
        (ConfigLoadResult.Valid) ConfigLoader.load(folder, settings(pairs), Optional.empty());
    return new OutboundConnector(loaded.settings().outbound(), nanos::get);
  }

  private static int status(HttpConnector connector, String origin) throws IOException {
    var connection = connector.open(URI.create(origin + ":" + node.restPort() + "/"));
    try {
      connection.setReadTimeout(60_000);
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  @Test
  void recoversFromOwnSnapshotUrl() throws Exception {
    var name = client.post("/collections/c/snapshots", Map.of()).path("name").asText();

    put(
        "/collections/copy/snapshots/recover",
        "{'location': '%s/collections/c/snapshots/%s'}".formatted(client.base(), name));

    assertThat(client.get("/collections/copy/points/1").path("id").asInt()).isEqualTo(1);
  }

  @Test
  void verifiesHostName() {
    assertThatThrownBy(() -> status(connector(), "https://127.0.0.1"))
        .isInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void presentsNoCertificateUnlessItRequiresThem() {
    var connector = connector("QDRANT__SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE", "false");

    assertThatThrownBy(() -> status(connector, "https://localhost"))
        .isInstanceOf(IOException.class);
  }

  @Test
  void rejectsUnknownAuthorityUntilReload(@TempDir Path own) throws IOException {
    var authority = writeOtherAuthority(own);
    var connector = connector("QDRANT__TLS__CA_CERT", authority.toString());
    assertThatThrownBy(() -> status(connector, "https://localhost")).hasMessageContaining("PKIX");

    Files.write(authority, Files.readAllBytes(files.authority()));
    nanos.addAndGet(Duration.ofHours(1).toNanos());

    assertThat(status(connector, "https://localhost")).isEqualTo(200);
  }

  @Test
  void trustsSystemAuthoritiesWhenOwnIsMissing(@TempDir Path own) throws IOException {
    var authority = writeOtherAuthority(own);
    var connector =
        connector("QDRANT__TLS__CA_CERT", authority.toString(), "SSL_CERT_DIR", own + ":" + folder);
    Files.delete(authority);

    assertThat(status(connector, "https://localhost")).isEqualTo(200);
  }

  @Test
  void connectsToTheApprovedAddressWithoutAnotherLookup() throws IOException {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var server = HttpServer.create(loopback, 0, "/a", HttpHandlers.of(200, new Headers(), "found"));
    server.start();
    try {
      var url = URI.create("http://snapshots.invalid/a?b");
      assertThat(connector().open(url, server.getAddress()).getInputStream()).hasContent("found");

      var unresolved = InetSocketAddress.createUnresolved("localhost", 80);
      assertThatThrownBy(() -> connector().open(URI.create("http://localhost"), unresolved))
          .isInstanceOf(UnknownHostException.class);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void followsProxyVariables() throws IOException {
    try (var proxy = new ForwardProxy(node.restPort())) {
      assertThat(status(connector("HTTPS_PROXY", proxy.url()), "https://localhost")).isEqualTo(200);
      assertThat(proxy.requests()).isEmpty();
      var connector =
          connector("HTTPS_PROXY", proxy.url(), "HTTP_PROXY", proxy.url(), "NO_PROXY", "");

      assertThat(status(connector, "https://localhost")).isEqualTo(200);
      assertThat(status(connector, "http://localhost")).isEqualTo(200);

      assertThat(proxy.requests().getFirst()).startsWith("CONNECT localhost:" + node.restPort());
      assertThat(proxy.requests().getLast())
          .startsWith("GET http://localhost:")
          .contains(PROXY_CREDENTIALS);
    }
  }

  @Test
  void importsThroughProxyWithSystemAuthority() throws Exception {
    try (var proxy = new ForwardProxy(node.restPort())) {
      var variables =
          settings("SAMPO_URL", client.base(), "HTTPS_PROXY", proxy.url(), "NO_PROXY", "");
      variables.put("SSL_CERT_FILE", files.authority().toString());
      for (var side : List.of("SAMPO_", "SAMPO_SOURCE_")) {
        variables.put(side + "CLIENT_CERT", files.certificate().toString());
        variables.put(side + "CLIENT_KEY", files.key().toString());
        variables.put(side + "API_KEY", "secret");
      }

      CommandRun.of(variables, "import", client.base(), "c", "--as", "imported").assertExit(0);

      assertThat(proxy.requests()).hasSizeGreaterThan(1).noneMatch(head -> head.contains("secret"));
    }
  }
}
