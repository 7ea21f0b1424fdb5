package io.sampo.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Floats;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.sampo.truth.DataSet;
import io.sampo.truth.Filters;
import io.sampo.truth.GroundTruthQueries;
import io.sampo.truth.GroundTruthQuery;
import io.sampo.truth.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** Measures the server CPU cost and the recall of filtered searches. */
final class FilteredSearchBench {
  private static final int LIMIT = 10;
  private static final int EF = 128;

  private static final int ROUNDS = 40;

  /** JVM warm-up rounds, which are not measured. */
  private static final int WARM_UP = 20;

  private static final int MAX_REQUESTS = 200;

  /** Score difference below which two neighbors count as tied. */
  private static final double SAME = 1e-5;

  /** A filter that matches one point in sixteen. The data set has no ground truth for it. */
  private static final JsonNode ANIMALS =
      DataSet.JSON.valueToTree(
          Map.of(
              "must", List.of(Map.of("key", "lexname", "match", Map.of("value", "noun.animal")))));

  private FilteredSearchBench() {}

  static void run(DataSet data, QdrantClient client, ServerCpu cpu, String collection)
      throws ExecutionException, InterruptedException {
    var groups =
        new GroundTruthQueries(data, MAX_REQUESTS)
            .all().stream()
                .filter(request -> request.group().startsWith("cosine."))
                .collect(Collectors.groupingBy(GroundTruthQuery::group));
    groups.put("cosine.animals", animals(data, client, collection));
    System.out.printf("search with a filter, limit %d, hnsw_ef %d%n", LIMIT, EF);
    for (var group : groups.entrySet()) {
      var millis = new double[ROUNDS];
      double recall = 0;
      for (int round = 0; round < ROUNDS; round++) {
        var before = cpu.total();
        recall = recall(group.getValue(), client, collection);
        millis[round] = cpu.secondsSince(before) * 1_000 / group.getValue().size();
      }
      Arrays.sort(millis, WARM_UP, ROUNDS);
      System.out.printf(
          "  %-30s recall %.3f  %6.3f ms, at the median %6.3f%n",
          group.getKey(), recall, millis[WARM_UP], millis[(WARM_UP + ROUNDS) / 2]);
    }
  }

  /** Builds the queries for the animal filter, with ground truth from exact searches. */
  private static List<GroundTruthQuery> animals(
      DataSet data, QdrantClient client, String collection)
      throws ExecutionException, InterruptedException {
    var requests = new ArrayList<GroundTruthQuery>();
    for (int i = 0; i < MAX_REQUESTS; i++) {
      var open =
          new GroundTruthQuery(
              "cosine.animals",
              Metric.COSINE,
              data.queries().row(i),
              Optional.of(ANIMALS),
              new double[0]);
      var exact = search(open, SearchParams.newBuilder().setExact(true), client, collection);
      requests.add(
          new GroundTruthQuery(
              open.group(),
              open.metric(),
              open.vector(),
              open.filter(),
              exact.stream().mapToDouble(ScoredPoint::getScore).toArray()));
    }
    return requests;
  }

  private static List<ScoredPoint> search(
      GroundTruthQuery call, SearchParams.Builder params, QdrantClient client, String collection)
      throws ExecutionException, InterruptedException {
    var request =
        SearchPoints.newBuilder()
            .setCollectionName(collection)
            .setLimit(LIMIT)
            .setParams(params)
            .setFilter(Filters.toGrpc(call.filter().orElseThrow()))
            .addAllVector(Floats.asList(call.vector()));
    return client.searchAsync(request.build()).get();
  }

  private static double recall(
      List<GroundTruthQuery> requests, QdrantClient client, String collection)
      throws ExecutionException, InterruptedException {
    int found = 0;
    int wanted = 0;
    for (var request : requests) {
      int most = Math.min(LIMIT, request.scores().length);
      wanted += most;
      for (var point :
          search(request, SearchParams.newBuilder().setHnswEf(EF), client, collection)) {
        found += most > 0 && point.getScore() >= request.scores()[most - 1] - SAME ? 1 : 0;
      }
    }
    return (double) found / wanted;
  }
}
