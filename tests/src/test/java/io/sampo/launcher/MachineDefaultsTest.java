package io.sampo.launcher;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whole servers where the defaults of the machine or the JDK could change what they do. */
@Tag("extended")
@Timeout(600)
class MachineDefaultsTest {
  @TempDir Path folder;

  /** The Java LevelDB is the one of ARM64, and names its files in the default locale. */
  @Test
  void aServersLifeIsTheSameInAnyLocaleCharsetAndTimeZone() throws IOException {
    var persian = "-Duser.language=fa -Duser.country=IR -Dfile.encoding=ISO-8859-1";
    var turkish = "-Duser.language=tr -Duser.country=TR";
    var collection =
        "/collections/" + URLEncoder.encode("I" + "语".repeat(254), StandardCharsets.UTF_8);
    try (var server = SampoProcess.prepared(folder, Map.of())) {
      server.environment(machine(persian, "Pacific/Kiritimati"));
      server.start();
      server.call("PUT", collection, "{'vectors': {'size': 1, 'distance': 'Dot'}}");
      server.upsert(collection, point(1));
      var hour = DateTimeFormatter.ofPattern("yyyy-MM-dd-HH", Locale.ROOT).withZone(ZoneOffset.UTC);
      var before = hour.format(Instant.now());
      var created = server.call("POST", collection + "/snapshots", "");
      var snapshot = created.path("name").asText();
      assertThat(List.of(snapshot, created.path("creation_time").asText().replace('T', '-')))
          .allSatisfy(text -> assertThat(text).containsAnyOf(before, hour.format(Instant.now())));
      server.call("POST", "/backups", "{}");
      server.upsert(collection, point(2));
      server.kill();

      server.environment(machine(turkish, "America/St_Johns"));
      server.start();
      var filter = "{'filter': {'must': [{'key': 'city', 'match': {'text': 'izmit köln'}}]}}";
      assertThat(server.call("POST", collection + "/points/count", filter).path("count").asInt())
          .isEqualTo(2);
      assertThat(server.read(collection + "/snapshots").findValuesAsText("name"))
          .containsExactly(snapshot);
      assertThat(server.stop()).isZero();
      assertThat(server.output()).doesNotContain("ERROR").doesNotContainPattern("[۰-۹]");
    }
    try (var files = Files.walk(folder)) {
      assertThat(files.map(Path::toString)).noneMatch(name -> name.matches(".*[۰-۹].*"));
    }
  }

  /** The server listens on all addresses, so it has a key. The test connects over loopback. */
  @ParameterizedTest
  @CsvSource({"0.0.0.0, false, false", "'', false, true", "'', true, false"})
  void onlyTheDefaultHostIncludesIpv6(String host, boolean lacksIpv6, boolean servesIpv6)
      throws IOException {
    if (NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) == null) {
      System.out.println("SKIPPED: this machine has no IPv6 loopback address");
      return;
    }
    var ports = new HashMap<String, Integer>();
    var environment = new HashMap<String, String>();
    for (var key :
        List.of("SERVICE__METRICS_PORT", "CLUSTER__P2P__PORT", "CLUSTER__P2P__CONTROL_PORT")) {
      ports.put(key, FreePortAllocator.next());
      environment.put("QDRANT__" + key, String.valueOf(ports.get(key)));
    }
    environment.put("QDRANT__SERVICE__HOST", host);
    environment.put("QDRANT__SERVICE__API_KEY", "a-key-of-this-test");
    environment.put("QDRANT__CLUSTER__ENABLED", "true");
    environment.put("SAMPO_JAVA_OPTS", "-Djava.net.preferIPv4Stack=" + lacksIpv6);
    try (var server = SampoProcess.prepared(folder, environment)) {
      server.arguments(List.of("--uri", "http://127.0.0.1:" + ports.get("CLUSTER__P2P__PORT")));
      server.start();
      ports.put("REST", server.httpPort());
      ports.put("gRPC", server.grpcPort());

      for (var port : ports.entrySet()) {
        assertThat(accepts("127.0.0.1", port.getValue())).as("%s over IPv4", port).isTrue();
        assertThat(accepts("::1", port.getValue())).as("%s over IPv6", port).isEqualTo(servesIpv6);
      }
      assertThat(server.output()).contains("Who may connect: any address, with an API key");
    }
  }

  /** The JDK's client refuses to send such names, so OpenSSL is the client. */
  @Test
  void tlsAcceptsAnyServerNameAndLogsFailedHandshakesSparingly() throws IOException {
    Program.line(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout key.pem -out cert.pem")
        .in(folder)
        .succeed();
    var environment =
        Map.of(
            "QDRANT__SERVICE__ENABLE_TLS", "true",
            "QDRANT__TLS__CERT", "cert.pem",
            "QDRANT__TLS__KEY", "key.pem");
    try (var server = SampoProcess.launched(folder, environment)) {
      server.awaitOutput("Started.");
      for (int port : List.of(server.httpPort(), server.grpcPort())) {
        for (var name : List.of("vector_db", "db.default.svc.", "-db", "x".repeat(70))) {
          Program.line("openssl s_client -connect 127.0.0.1:" + port + " -servername " + name)
              .in(folder)
              .succeed();
        }
      }
      assertThat(server.output()).doesNotContain("TLS with the client");

      for (int attempt = 0; attempt < 10; attempt++) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.httpPort())) {
          socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
          socket.getInputStream().readAllBytes();
        }
      }
      server.awaitOutput("TLS with the client 127.0.0.1 failed");
      assertThat(server.output().lines().filter(line -> line.contains("plaintext")))
          .hasSizeBetween(1, 9);
    }
  }

  private static Map<String, String> machine(String options, String zone) {
    return Map.of("SAMPO_JAVA_OPTS", options + " -Dsampo.leveldb.java=true", "TZ", zone);
  }

  private static String point(int id) {
    return "{'points': [{'id': " + id + ", 'vector': [1], 'payload': {'city': 'IZMIT KÖLN'}}]}";
  }

  private static boolean accepts(String address, int port) throws IOException {
    try (var _ = new Socket(address, port)) {
      return true;
    } catch (ConnectException _) {
      return false;
    }
  }
}
