package io.sampo.bench;

import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.sampo.truth.DataSet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.ExecutionException;

/** Measures the server CPU cost of sequential HNSW searches over gRPC. */
final class HnswSearchBench {
  private static final int LIMIT = 10;
  private static final int ROUNDS = 3;

  /** Long warm-up, because the JIT keeps making searches cheaper for about a minute. */
  private static final int WARM_UP = 100;

  private static final int MAX_SECONDS = 600;
  private static final int[] WIDTHS = {10, 20, 40, 80, 160, 320};

  private HnswSearchBench() {}

  static void run(DataSet data, QdrantClient client, ServerCpu cpu, String collection)
      throws IOException, ExecutionException, InterruptedException {
    var truth = RecallCurve.truth(data, LIMIT);
    for (int i = 0; i < MAX_SECONDS && !isGreen(client, collection); i++) {
      Waits.sleep(Duration.ofSeconds(1));
    }
    for (int i = 0; i < WARM_UP; i++) {
      search(data, client, collection, 100);
    }
    var points = new ArrayList<RecallCurve.Point>();
    for (var width : WIDTHS) {
      double best = Double.MAX_VALUE;
      var found = new int[0][];
      for (int round = 0; round < ROUNDS; round++) {
        var before = cpu.total();
        found = search(data, client, collection, width);
        best = Math.min(best, cpu.secondsSince(before) * 1_000 / found.length);
      }
      points.add(new RecallCurve.Point(width, RecallCurve.recall(found, truth), best));
    }
    var curve = new RecallCurve(0, points);
    System.out.printf("search on the graph, limit %d, CPU of the server%n", LIMIT);
    for (var recall : RecallCurve.RECALLS) {
      System.out.printf("  recall %.2f  %6.3f ms%n", recall, curve.millisAt(recall));
    }
  }

  private static boolean isGreen(QdrantClient client, String collection)
      throws ExecutionException, InterruptedException {
    return client.getCollectionInfoAsync(collection).get().getStatus() == CollectionStatus.Green;
  }

  private static int[][] search(DataSet data, QdrantClient client, String collection, int ef)
      throws ExecutionException, InterruptedException {
    var found = new int[data.queries().rows()][LIMIT];
    for (int i = 0; i < found.length; i++) {
      var request =
          SearchPoints.newBuilder()
              .setCollectionName(collection)
              .setLimit(LIMIT)
              .setParams(SearchParams.newBuilder().setHnswEf(ef));
      for (var value : data.queries().row(i)) {
        request.addVector(value);
      }
      int count = 0;
      for (var point : client.searchAsync(request.build()).get()) {
        found[i][count++] = (int) point.getId().getNum();
      }
    }
    return found;
  }
}
