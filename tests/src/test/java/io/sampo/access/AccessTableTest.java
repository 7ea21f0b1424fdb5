package io.sampo.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.sampo.peers.PeerCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries every socket that a server listens on, under each protection and from each kind of address,
 * and compares who gets in with {@link #TABLE}.
 */
@Tag("long")
@Timeout(900)
class AccessTableTest {
  /**
   * The columns after the port list the {@link Client}s that get in: without a credential, with the
   * protection's credential, and with that credential from a foreign web page.
   */
  private static final String TABLE =
      """
      NONE          REST     L    L    -
      NONE          GRPC     L    L    -
      NONE          P2P      L    L    -
      NONE          CONTROL  -    -    -
      NONE          METRICS  L    L    -
      HOST          REST     LSR  LSR  -
      HOST          GRPC     LSR  LSR  -
      HOST          P2P      LSR  LSR  -
      HOST          CONTROL  -    -    -
      HOST          METRICS  LSR  LSR  -
      LIST          REST     LP   LP   -
      LIST          GRPC     LP   LP   -
      LIST          P2P      LP   LP   -
      LIST          CONTROL  -    -    -
      LIST          METRICS  LP   LP   -
      KEY           REST     -    LSRP LSRP
      KEY           GRPC     -    LSRP LSRP
      KEY           P2P      -    LSRP -
      KEY           CONTROL  -    -    -
      KEY           METRICS  LSR  LSR  -
      READ_ONLY_KEY REST     -    LSRP LSRP
      READ_ONLY_KEY GRPC     -    LSRP LSRP
      READ_ONLY_KEY P2P      -    -    -
      READ_ONLY_KEY CONTROL  -    -    -
      READ_ONLY_KEY METRICS  L    L    -
      TOKEN         REST     -    LSRP LSRP
      TOKEN         GRPC     -    LSRP LSRP
      TOKEN         P2P      -    -    -
      TOKEN         CONTROL  -    -    -
      TOKEN         METRICS  L    L    -
      CERTIFICATE   REST     -    LSRP -
      CERTIFICATE   GRPC     -    LSRP -
      CERTIFICATE   P2P      -    LSRP -
      CERTIFICATE   CONTROL  -    -    -
      CERTIFICATE   METRICS  L    L    -
      """;

  private static final String SERVER = "198.51.100.1";
  private static final String API_KEY = "a-key-with-full-access";
  private static final String READER_KEY = "a-key-that-reads";

  private enum Client {
    /** The server's own machine. */
    L("127.0.0.1"),
    /** A public address in the server's subnet. */
    S("198.51.100.2"),
    /** A private address behind a router. */
    R("100.64.7.7"),
    /** A public address. */
    P("203.0.113.9");

    private final String address;

    Client(String address) {
      this.address = address;
    }

    String target() {
      return this == L ? address : SERVER;
    }
  }

  private enum Port {
    REST(6333),
    GRPC(6334),
    P2P(6335),
    CONTROL(HostedServer.CONTROL_PORT),
    METRICS(HostedServer.METRICS_PORT);

    private final int number;

    Port(int number) {
      this.number = number;
    }
  }

  enum Protection {
    NONE("", Map.of("storage.warm_up", "true")),
    HOST("", Map.of("service.host", "0.0.0.0")),
    LIST("", Map.of("service.host", "::", "service.keyless_clients", "203.0.113.0/24")),
    KEY(API_KEY, Map.of("service.host", "::", "service.api_key", API_KEY)),
    READ_ONLY_KEY(
        READER_KEY,
        Map.of("service.read_only_api_key", READER_KEY, "cluster.p2p.enable_tls", "true")),
    TOKEN(
        JWT.create().withClaim("access", "r").sign(Algorithm.HMAC256(API_KEY)),
        Map.of("service.api_key", API_KEY, "service.jwt_rbac", "true")),
    CERTIFICATE(
        "",
        Map.of(
            "service.enable_tls",
            "true",
            "service.verify_https_client_certificate",
            "true",
            "cluster.p2p.enable_tls",
            "true"));

    private final String secret;
    private final Map<String, String> settings;

    Protection(String secret, Map<String, String> settings) {
      this.secret = secret;
      this.settings = settings;
    }
  }

  private static final Map<Client, Host> HOSTS = new EnumMap<>(Client.class);

  @TempDir private static Path folder;
  private static Path certificates;
  private static Path emptyMessage;

  /** The output of {@link PeerProbe} by client, because each run starts a JVM. */
  private final Map<Client, String> peerProbes = new EnumMap<>(Client.class);

  @BeforeAll
  static void buildTheNetwork() throws IOException {
    for (var client : Client.values()) {
      HOSTS.put(client, new Host());
      if (client != Client.L) {
        var own = SERVER + (client == Client.S ? "/28" : "/32");
        host(Client.L).link(own, host(client), client.address + "/32");
      }
    }
    certificates = PeerCertificates.create(folder.resolve("certificates")).folder();
    emptyMessage = Files.write(folder.resolve("message"), new byte[5]);
  }

  @AfterAll
  static void removeTheNetwork() {
    HOSTS.values().forEach(Host::close);
  }

  private static Host host(Client client) {
    return requireNonNull(HOSTS.get(client));
  }

  @ParameterizedTest
  @EnumSource
  void onlyThoseInTheTableGetIn(Protection protection) throws IOException {
    try (var server =
        new HostedServer(
            host(Client.L), folder.resolve(protection.name()), "--uri", "http://127.0.0.1:6335")) {
      server.set("tls.cert", certificates.resolve("VALID.crt").toString());
      server.set("tls.key", certificates.resolve("peer.key").toString());
      server.set("tls.ca_cert", certificates.resolve("trusted.crt").toString());
      protection.settings.forEach(server::set);
      server.start();

      var rows = new ArrayList<String>();
      for (var socket : listeningSockets()) {
        var port =
            Stream.of(Port.values())
                .filter(known -> socket.matches("tcp .*:" + known.number))
                .findAny();
        port.ifPresentOrElse(
            known -> rows.add(row(protection, known)),
            () -> assertIsOfTheWarmUp(protection, socket));
      }

      assertThat(rows)
          .containsExactlyInAnyOrderElementsOf(
              TABLE
                  .lines()
                  .filter(row -> row.startsWith(protection + " "))
                  .map(row -> row.replaceAll(" +", " "))
                  .toList());
      assertHealthChecksAreOpen(protection);
      assertThat(
              server.output().lines().filter(line -> line.contains(Client.P.address + " may not")))
          .hasSize(protection == Protection.LIST ? 0 : 1);
    }
  }

  /** Returns the protocol and address of each socket. Only the server runs on its host. */
  private static Set<String> listeningSockets() {
    var command = "ss --no-header --listening --numeric --tcp --udp --raw --unix";
    return host(Client.L)
        .run(List.of(command.split(" ")))
        .lines()
        .map(line -> line.split(" +"))
        .map(fields -> fields[0] + " " + fields[4])
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The warm-up opens ports on loopback for a while, and asks for a key that nobody else has. */
  private static void assertIsOfTheWarmUp(Protection protection, String socket) {
    assertThat(protection.settings).as("%s has no row", socket).containsKey("storage.warm_up");
    assertThat(socket).matches("tcp \\[?(::ffff:)?127\\.0\\.0\\.1]?:\\d+");
    var url = "http://127.0.0.1" + socket.substring(socket.lastIndexOf(':'));
    assertThat(callRest(Client.L, url + "/collections/warm/points/1", List.of()))
        .doesNotContainPattern("HTTP/1.1 (200|404)");
    assertThat(callGrpc(Client.L, url, "qdrant.Collections/List", List.of())).isFalse();
  }

  private static void assertHealthChecksAreOpen(Protection protection) {
    var options = protection == Protection.CERTIFICATE ? credential(protection) : List.<String>of();
    assertThat(callRest(Client.P, url(protection, Client.P, Port.REST) + "/readyz", options))
        .containsPattern("^HTTP/1.1 200");
    assertThat(callRest(Client.P, url(protection, Client.P, Port.METRICS) + "/livez", List.of()))
        .containsPattern("^HTTP/1.1 200");
    assertThat(
            callGrpc(
                Client.P,
                url(protection, Client.P, Port.GRPC),
                "grpc.health.v1.Health/Check",
                options))
        .isTrue();
  }

  private String row(Protection protection, Port port) {
    var page = new ArrayList<>(credential(protection));
    page.addAll(List.of("-H", "Origin: https://news.example.com"));

    return String.join(
        " ",
        protection.name(),
        port.name(),
        admitted(client -> getsIn(protection, client, port, false)),
        admitted(client -> getsIn(protection, client, port, true)),
        admitted(client -> getsInOverHttp(protection, client, port, page)));
  }

  private static String admitted(Predicate<Client> getsIn) {
    var names = Stream.of(Client.values()).filter(getsIn).map(Client::name).toList();
    return names.isEmpty() ? "-" : String.join("", names);
  }

  private boolean getsIn(Protection protection, Client client, Port port, boolean hasCredential) {
    if (port != Port.P2P && port != Port.CONTROL) {
      return getsInOverHttp(
          protection, client, port, hasCredential ? credential(protection) : List.of());
    }
    var output = peerProbes.computeIfAbsent(client, _ -> probePeerPorts(protection, client));
    var admitted = PeerProbe.verdict(port.number, hasCredential, true);
    assertThat(output)
        .containsAnyOf(admitted, PeerProbe.verdict(port.number, hasCredential, false));
    return output.contains(admitted);
  }

  private static String probePeerPorts(Protection protection, Client client) {
    return host(client)
        .run(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                PeerProbe.class.getName(),
                client.target(),
                protection.secret,
                protection == Protection.CERTIFICATE ? certificates.toString() : ""));
  }

  private static boolean getsInOverHttp(
      Protection protection, Client client, Port port, List<String> options) {
    var url = url(protection, client, port);
    return port == Port.GRPC
        ? callGrpc(client, url, "qdrant.Collections/List", options)
        : callRest(client, url + (port == Port.METRICS ? "/metrics" : "/collections"), options)
            .startsWith("HTTP/1.1 200");
  }

  private static String url(Protection protection, Client client, Port port) {
    boolean hasTls = protection == Protection.CERTIFICATE && port != Port.METRICS;
    return "%s://%s:%d".formatted(hasTls ? "https" : "http", client.target(), port.number);
  }

  private static List<String> credential(Protection protection) {
    if (protection == Protection.CERTIFICATE) {
      return List.of("--cert", certificates + "/VALID.crt", "--key", certificates + "/peer.key");
    }
    return protection.secret.isEmpty() ? List.of() : List.of("-H", "api-key: " + protection.secret);
  }

  private static String callRest(Client client, String url, List<String> options) {
    return host(client).curl(url, options);
  }

  /** Returns true if a call with an empty request succeeds. An error has its status in the head. */
  private static boolean callGrpc(Client client, String url, String method, List<String> options) {
    var all = new ArrayList<>(options);
    all.addAll(List.of("--http2-prior-knowledge", "-H", "content-type: application/grpc"));
    all.addAll(List.of("--data-binary", "@" + emptyMessage));
    return host(client)
        .curl(url + "/" + method, all)
        .matches("(?s)HTTP/2 200(?!.*grpc-status: [1-9]).*");
  }
}
