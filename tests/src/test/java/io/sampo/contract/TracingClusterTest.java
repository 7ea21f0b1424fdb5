package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import io.sampo.harness.Program;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.peers.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.function.Uncheck;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Traces requests on two peers into the OpenTelemetry Collector that {@code ./dev test --long}
 * builds.
 */
@Tag("long")
@Timeout(600)
class TracingClusterTest {
  private static final String CLIENT_SPAN = "00f067aa0ba902b7";
  private static final String SECRET = "do-not-export";

  @TempDir private static Path folder;

  @AutoClose private static Program.Daemon collector;

  @AutoClose private static LocalCluster cluster;

  private record Span(String peer, JsonNode json) {
    String get(String field) {
      return json.path(field).asText();
    }
  }

  @BeforeAll
  static void start() throws IOException {
    int port = FreePortAllocator.next();
    var config =
        Files.writeString(
            folder.resolve("collector.yaml"),
            """
            receivers: {otlp: {protocols: {http: {endpoint: "127.0.0.1:%d"}}}}
            exporters: {file: {path: "%s", flush_interval: 100ms}}
            service: {pipelines: {traces: {receivers: [otlp], exporters: [file]}}}
            """
                .formatted(port, folder.resolve("spans.json")));
    collector =
        Program.of("sampo-otelcol", "--config", config).start(folder.resolve("collector.log"));
    cluster = LocalCluster.direct(folder, 2);
    cluster.awaitTrue("the collector", () -> isListening(port));
    cluster.peer(0).set("tracing.endpoint", "http://127.0.0.1:" + port);
    cluster.peer(0).set("tracing.sample_ratio", "0");
    cluster.start();
    send(
        "PUT",
        "/collections/c",
        "",
        "{'vectors':{'size':2,'distance':'Dot'},'shard_number':2,'replication_factor':1}");
  }

  private static boolean isListening(int port) {
    assertThat(collector.process().isAlive()).as("the collector runs").isTrue();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException _) {
      return false;
    }
  }

  private static String traceparent(String trace, String flags) {
    return "00-" + trace + "-" + CLIENT_SPAN + "-" + flags;
  }

  private static Response send(String method, String path, String traceparent, String body) {
    var client = cluster.peer(0).with("traceparent", traceparent).with(Rest.KEY_HEADER, SECRET);
    return client.send(method, path, body);
  }

  private static String exported() {
    var text = Uncheck.get(() -> Files.readString(folder.resolve("spans.json")));
    return text.substring(0, text.lastIndexOf('\n') + 1);
  }

  /** Waits for a trace, and checks that it is one tree below the client's span. */
  private static List<Span> await(String trace) throws IOException {
    cluster.awaitTrue("trace " + trace, () -> exported().contains(trace));
    var spans = new ArrayList<Span>();
    for (var line : exported().lines().toList()) {
      for (var resource : Json.parse(line).path("resourceSpans")) {
        var peer = attribute(resource.path("resource"), "service.instance.id");
        resource.findValues("spans").stream()
            .flatMap(JsonNode::valueStream)
            .filter(span -> span.path("traceId").asText().equals(trace))
            .forEach(span -> spans.add(new Span(peer, span)));
      }
    }
    var ids = spans.stream().map(span -> span.get("spanId")).toList();
    assertThat(spans.stream().map(span -> span.get("parentSpanId")).filter(id -> !ids.contains(id)))
        .containsExactly(CLIENT_SPAN);
    assertThat(exported()).doesNotContain(SECRET);
    return spans;
  }

  private static String attribute(JsonNode owner, String key) {
    var found = Json.where(owner.path("attributes"), "key", key).findFirst();
    return found.map(one -> one.at("/value/stringValue").asText()).orElse("");
  }

  private static List<String> peersOf(List<Span> spans, String name) {
    return spans.stream()
        .filter(span -> span.get("name").equals(name))
        .map(Span::peer)
        .distinct()
        .toList();
  }

  @Test
  void continuesTheTracesOfAWriteAndAReadOnBothPeers() throws IOException {
    var write = "1".repeat(32);
    var read = "2".repeat(32);
    var points =
        Json.points(
            0,
            20,
            id -> "{'id':%d,'vector':[1,%d],'payload':{'%3$s':'%3$s'}}".formatted(id, id, SECRET));
    var query =
        "{'query':[1,1],'with_payload':true,'filter':{'must':{'key':'%1$s','match':{'value':'%1$s'}}}}"
            .formatted(SECRET);

    send("PUT", "/collections/c/points?wait=true", traceparent(write, "01"), points).require(200);
    send("POST", "/collections/c/points/query", traceparent(read, "03"), query).require(200);

    assertThat(peersOf(await(write), "store")).hasSize(2);
    var spans = await(read);
    assertThat(peersOf(spans, "segment")).hasSize(2);
    assertThat(spans)
        .filteredOn(span -> span.get("parentSpanId").equals(CLIENT_SPAN))
        .singleElement()
        .satisfies(root -> {
          assertThat(root.get("name"))
              .isEqualTo("POST /collections/{collection_name}/points/query");
          assertThat(attribute(root.json(), "db.collection.name")).isEqualTo("c");
        });
  }

  @Test
  void continuesAGrpcCall() throws Exception {
    var trace = "3".repeat(32);
    var header = GrpcClients.headers("traceparent", traceparent(trace, "01"));

    try (var client = GrpcClients.official(cluster.peer(0).process().grpcPort(), header)) {
      assertThat(client.countAsync("c").get()).isNotNegative();
    }

    assertThat(peersOf(await(trace), "replica")).hasSize(2);
  }

  @Test
  void reportsTheTypeOfAnErrorAndSkipsUnsampledRequests() throws IOException {
    var unsampled = "4".repeat(32);
    var failed = "5".repeat(32);

    send("POST", "/collections/c/points/count", traceparent(unsampled, "00"), "{}").require(200);
    var invalid = "{'query':[1,1],'using':'" + SECRET + "'}";
    send("POST", "/collections/c/points/query", traceparent(failed, "01"), invalid).require(400);

    assertThat(await(failed))
        .singleElement()
        .satisfies(span -> {
          assertThat(span.json().at("/status/code").asInt()).as("unset for a 4xx").isZero();
          assertThat(attribute(span.json(), "error.type")).isNotEmpty();
        });
    assertThat(exported()).doesNotContain(unsampled);
  }
}
