package io.sampo.extension;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.VectorsFactory.vectors;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.sampo.contract.SampoProcess;
import io.sampo.junit.Sampo;
import io.sampo.junit.WithSampo;
import io.sampo.junit.process.Shell;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * {@code ./dev bench junit}: compares a plain start of {@code bin/sampo}, until it is ready, with a
 * test class that writes and searches once, over REST or with Qdrant's client. Each test runs in a
 * new JVM, and is timed from before the extension's first step. They take turns, after a first
 * round that fills the caches.
 */
final class StartBench {
  private static final int ROUNDS = Integer.getInteger("sampo.rounds", 7);

  private StartBench() {}

  /** Notes when a class begins. */
  static final class Stopwatch implements BeforeAllCallback {
    private static long startNanos;

    @Override
    public void beforeAll(ExtensionContext context) {
      start();
    }

    private static void start() {
      startNanos = System.nanoTime();
    }
  }

  @ExtendWith(Stopwatch.class)
  @WithSampo
  static final class WriteAndSearch {
    public static void main(String[] arguments) {
      Jvms.runTests(WriteAndSearch.class);
    }

    @Test
    void finds(Sampo sampo) throws Exception {
      if (Boolean.getBoolean("rest")) {
        overRest(sampo);
      } else {
        overGrpc(sampo);
      }
    }

    private static void overRest(Sampo sampo) throws IOException {
      send(sampo, "PUT", "", Requests.COLLECTION);
      send(sampo, "PUT", "/points?wait=true", "{\"points\": [{\"id\": 7, \"vector\": [1, 2]}]}");
      assertTrue(send(sampo, "POST", "/points/query", "{\"query\": [1, 1]}").contains("\"id\":7"));
    }

    private static String send(Sampo sampo, String method, String path, String body)
        throws IOException {
      var url = sampo.restUri().resolve("/collections/birds" + path).toURL();
      var connection = (HttpURLConnection) url.openConnection();
      connection.setRequestMethod(method);
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes(UTF_8));
      try (var response = connection.getInputStream()) {
        return new String(response.readAllBytes(), UTF_8);
      }
    }

    private static void overGrpc(Sampo sampo) throws Exception {
      var connection = QdrantGrpcClient.newBuilder(sampo.host(), sampo.grpcPort(), false);
      try (var client = new QdrantClient(connection.build())) {
        var vectors = VectorParams.newBuilder().setSize(2).setDistance(Distance.Dot).build();
        client.createCollectionAsync("birds", vectors).get();
        var point = PointStruct.newBuilder().setId(id(1)).setVectors(vectors(1, 2)).build();
        client.upsertAsync("birds", List.of(point)).get();
        var query = QueryPoints.newBuilder().setCollectionName("birds").setQuery(nearest(1, 1));
        assertEquals(id(1), client.queryAsync(query.build()).get().getFirst().getId());
      }
    }

    @AfterAll
    static void report() {
      System.out.println(secondsSince(Stopwatch.startNanos));
    }
  }

  public static void main(String[] arguments) throws IOException {
    var plain = new ArrayList<Double>();
    var rest = new ArrayList<Double>();
    var grpc = new ArrayList<Double>();
    for (int round = 0; round <= ROUNDS; round++) {
      plain.add(startPlainly());
      rest.add(runTest(true));
      grpc.add(runTest(false));
      print("Round " + round, plain.getLast(), rest.getLast(), grpc.getLast());
    }
    print("Median", medianAfterFirst(plain), medianAfterFirst(rest), medianAfterFirst(grpc));
  }

  private static double startPlainly() throws IOException {
    var folder = Files.createTempDirectory("sampo-start");
    long start = System.nanoTime();
    try (var _ = SampoProcess.start(folder, SampoProcess.PRODUCTION)) {
      return secondsSince(start);
    } finally {
      Shell.delete(folder);
    }
  }

  private static double runTest(boolean rest) throws IOException {
    var jvm =
        Jvms.prepare(WriteAndSearch.class, "--enable-native-access=ALL-UNNAMED", "-Drest=" + rest);
    var process = jvm.redirectError(Redirect.INHERIT).start();
    try (var output = process.inputReader()) {
      var lines = output.readAllLines();
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException("the test failed: " + lines);
      }
      return Double.parseDouble(lines.getLast());
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static double medianAfterFirst(List<Double> rounds) {
    return rounds.stream().skip(1).sorted().toList().get(ROUNDS / 2);
  }

  private static void print(String name, double plain, double rest, double grpc) {
    System.out.printf(
        Locale.ROOT,
        "%s: start %.2f s, REST %.2f s (%.2f times), gRPC %.2f s (%.2f times)%n",
        name,
        plain,
        rest,
        rest / plain,
        grpc,
        grpc / plain);
  }
}
