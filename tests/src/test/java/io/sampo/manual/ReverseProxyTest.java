package io.sampo.manual;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorsFactory.vectors;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Points.PointStruct;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Json;
import io.sampo.harness.Program;
import io.sampo.harness.Website;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's nginx configuration. Of its peers, one is down and one is never ready. */
@Tag("long")
@Timeout(600)
class ReverseProxyTest {
  /** Longer than the headers that nginx accepts by default. */
  private static final String KEY = "k".repeat(10_000);

  /** Has a blank and a percent sign, which must arrive as they were sent. */
  private static final String COLLECTION = "/collections/a%20b%2541";

  private final int restPort = FreePortAllocator.next();
  private final int grpcPort = FreePortAllocator.next();

  @TempDir Path folder;

  @Test
  void servesRestGrpcUploadsAndReadiness() throws Exception {
    try (var unready = Website.of(503, new byte[0]);
        var server = SampoProcess.start(folder, Map.of("QDRANT__SERVICE__API_KEY", KEY));
        var _ = startNginx(server, unready.port())) {
      curl("/livez", "--retry", "30", "--retry-connrefused", "--retry-delay", "1");
      for (int peer = 0; peer < 3; peer++) {
        assertThat(curl("/readyz", "--head")).startsWith("HTTP/1.1 200");
      }
      writeLargePoints();
      restoreFromALargeUpload();

      server.kill();
      assertThat(curl("/readyz", "--head", "--no-fail")).matches("(?s)HTTP/1.1 50[23].*");
    }
  }

  /** Each point is larger than the bodies that nginx accepts by default. */
  private void writeLargePoints() throws Exception {
    var text = "x".repeat(2 << 20);
    curl(COLLECTION, "-XPUT", "-d", "{\"vectors\": {\"size\": 1, \"distance\": \"Dot\"}}");
    Files.writeString(
        folder.resolve("points.json"),
        "{\"points\": [{\"id\": 1, \"vector\": [1], \"payload\": {\"a\": \"" + text + "\"}}]}");
    curl(COLLECTION + "/points?wait=true", "-XPUT", "--data-binary", "@points.json");

    var tls = TlsChannelCredentials.newBuilder().trustManager(folder.resolve("sampo.crt").toFile());
    var channel = Grpc.newChannelBuilderForAddress("127.0.0.1", grpcPort, tls.build()).build();
    var grpc = QdrantGrpcClient.newBuilder(channel, true, false).withApiKey(KEY).build();
    try (var client = new QdrantClient(grpc)) {
      var point = PointStruct.newBuilder().setId(id(2)).setVectors(vectors(1f));
      client.upsertAsync("a b%41", List.of(point.putPayload("a", value(text)).build())).get();
      assertThat(client.countAsync("a b%41").get()).isEqualTo(2);
    }
  }

  /** A second field makes the form larger than the limit on other bodies. */
  private void restoreFromALargeUpload() throws IOException {
    var created = Json.MAPPER.readTree(curl(COLLECTION + "/snapshots", "-XPOST"));
    var name = created.at("/result/name").asText().replace("%", "%25").replace(" ", "%20");
    curl(COLLECTION + "/snapshots/" + name, "-o", "snapshot");
    Files.write(folder.resolve("padding"), new byte[33 << 20]);
    curl("/collections/b/snapshots/upload", "-F", "snapshot=@snapshot", "-F", "padding=@padding");
    assertThat(curl("/collections/b/points/count", "-d", "{}")).contains("\"count\":2");
  }

  private Program.Daemon startNginx(SampoProcess server, int unreadyPort) throws IOException {
    Program.line(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=proxy -keyout sampo.key -out sampo.crt"
                + " -addext subjectAltName=IP:127.0.0.1")
        .in(folder)
        .succeed();
    var page = Page.read(Page.ROOT.resolve("docs/operations/reverse-proxy.md"));
    var config =
        page.examples("nginx")
            .getFirst()
            .code()
            .replace("/etc/nginx", folder.toString())
            .replace("listen 6333", "listen 127.0.0.1:" + restPort)
            .replace("listen 6334", "listen 127.0.0.1:" + grpcPort)
            .replaceAll("10\\.0\\.0\\.1:\\d+", "127.0.0.1:" + FreePortAllocator.next())
            .replace("10.0.0.2:6333 max_fails", "127.0.0.1:" + unreadyPort + " max_fails")
            .replaceAll("10\\.0\\.0\\.\\d:6333", "127.0.0.1:" + server.httpPort())
            .replaceAll("10\\.0\\.0\\.\\d:6334", "127.0.0.1:" + server.grpcPort());
    assertThat(config)
        .as("every server is one of this test")
        .doesNotContainPattern("(?m)^ *(server|listen) (?!\\{|127\\.0\\.0\\.1:)");
    var files = new StringBuilder("access_log off;\n");
    for (var kind : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
      files.append(kind).append("_temp_path ").append(kind).append(";\n");
    }
    Files.writeString(
        folder.resolve("nginx.conf"),
        "daemon off; master_process off; pid nginx.pid; events {}\nhttp {\n%s%s}\n"
            .formatted(files, config));
    return Program.of("nginx", "-p", folder + "/", "-c", "nginx.conf", "-e", "nginx.log")
        .start(folder.resolve("nginx.log"));
  }

  /** Sends a request through the proxy that must succeed, and returns curl's output. */
  private String curl(String path, String... options) throws IOException {
    var common = List.of("-sS", "--fail", "--noproxy", "*", "--cacert", "sampo.crt");
    var url = "https://127.0.0.1:" + restPort + path;
    var result =
        Program.of("curl", common, "-H", "api-key: " + KEY, List.of(options), url).in(folder).run();
    assertThat(result.code())
        .as("%s: %s%n%s", path, result, Files.readString(folder.resolve("nginx.log")))
        .isZero();
    return result.output();
  }
}
