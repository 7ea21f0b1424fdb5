package io.sampo.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.sampo.contract.SampoProcess;
import io.sampo.truth.DataSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Measures server CPU time for sequential gRPC requests: sparse and hybrid searches, formulas,
 * recommendations, groups, facets, counts and ordered scrolls. Compares with Qdrant's embedded
 * engine if its Python package is installed.
 */
final class FeaturesBench {
  /** Warm-up requests of each type, sent in concurrent batches of {@code WARM_UP_TURN}. */
  private static final int WARM_UP = 1_000;

  private static final int WARM_UP_TURN = 50;

  /** CPU-seconds per second below which the server's JIT compilers count as idle. */
  private static final double IDLE_SECONDS = 0.05;

  private static final int MAX_SECONDS_TO_REST = 20;

  private static final int COUNTED = 200;

  /**
   * Rounds over all request types. All but the last few are slower because the JIT is still
   * compiling.
   */
  private static final int ROUNDS = 9;

  /** Maximum CPU time as a fraction of Qdrant's. */
  private static final double LIMIT = 0.7;

  private FeaturesBench() {}

  static void run(DataSet data, Path folder) throws IOException {
    var points = new FeaturePoints(data);
    try (var engine =
        EmbeddedQdrant.start(points, Files.createDirectory(folder.resolve("engine")))) {
      var own = sampo(points, folder, engine);
      var others = engine.millis();
      System.out.println("CPU-milliseconds a request; engine = the reference's, in process");
      System.out.printf("  %-16s %7s %10s %7s %7s%n", "", "sampo", "reference", "limit", "engine");
      own.forEach((request, millis) -> print(request, millis, others.get(request.name())));
    }
  }

  private static void print(FeatureRequest request, double own, @Nullable Double engine) {
    double limit = request.reference * LIMIT;
    System.out.printf(
        "  %-16s %7.2f %10.2f %7.2f %7s  %s%n",
        request.name().toLowerCase(Locale.ROOT),
        own,
        request.reference,
        limit,
        engine == null ? "–" : "%.2f".formatted(engine),
        own <= limit ? "kept" : "OVER");
  }

  private static Map<FeatureRequest, Double> sampo(
      FeaturePoints points, Path folder, EmbeddedQdrant engine) throws IOException {
    try (var server = SampoProcess.start(folder, Map.of("SAMPO_JAVA_OPTS", "-Xmx512m"));
        var client =
            new QdrantClient(
                QdrantGrpcClient.newBuilder("127.0.0.1", server.grpcPort(), false).build())) {
      points.load(client);
      for (int from = 0; from < WARM_UP; from += WARM_UP_TURN) {
        for (var request : FeatureRequest.values()) {
          askAtOnce(client, points, request, from);
        }
      }
      var cpu = ServerCpu.of(server.pid());
      engine.awaitLoaded();
      awaitRest(cpu);
      var best = new EnumMap<FeatureRequest, Double>(FeatureRequest.class);
      for (int round = 0; round < ROUNDS; round++) {
        for (var request : FeatureRequest.values()) {
          var before = cpu.total();
          ask(client, points, request, round * COUNTED, COUNTED);
          best.merge(request, cpu.secondsSince(before) * 1_000 / COUNTED, Math::min);
        }
      }
      return best;
    } catch (ExecutionException e) {
      throw new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private static void askAtOnce(
      QdrantClient client, FeaturePoints points, FeatureRequest request, int first)
      throws ExecutionException, InterruptedException {
    var responses = new ArrayList<ListenableFuture<?>>(WARM_UP_TURN);
    for (int i = first; i < first + WARM_UP_TURN; i++) {
      responses.add(request.ask(client, points, i));
    }
    for (var response : responses) {
      response.get();
    }
  }

  private static void awaitRest(ServerCpu cpu) {
    for (int i = 0; i < MAX_SECONDS_TO_REST; i++) {
      var before = cpu.total();
      Waits.sleep(Duration.ofSeconds(1));
      if (cpu.secondsSince(before) < IDLE_SECONDS) {
        return;
      }
    }
  }

  private static void ask(
      QdrantClient client, FeaturePoints points, FeatureRequest request, int first, int times)
      throws ExecutionException, InterruptedException {
    for (int i = first; i < first + times; i++) {
      request.ask(client, points, i).get();
    }
  }
}
