package io.sampo.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.contract.RawHttpClient;
import io.sampo.contract.SampoProcess;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Compares measured recall with that of exact searches, and the beam for a target with the
 * narrowest fixed beam that meets it. The cost of sampling is measured with default settings. The
 * server then restarts with a whole core for samples, which only shortens the wait.
 */
final class RecallBench {
  private static final String NAME = "recall";
  private static final String COLLECTION = "/collections/" + NAME;
  private static final double TARGET = 0.98;
  private static final int LIMIT = 10;
  private static final int BATCH = 256;
  private static final int MAX_QUERIES = 1_000;
  private static final int MAX_BEAM = 2_048;
  private static final int ROUNDS = 5;
  private static final int ESTIMATE_SAMPLES = 300;
  private static final int TUNING_SAMPLES = 1_000;
  private static final Duration COST_PERIOD = Duration.ofMinutes(1);
  private static final Duration SEARCH_INTERVAL = Duration.ofMillis(10);
  private static final Duration MAX_WAIT = Duration.ofHours(1);

  private final SampoProcess server;
  private final RawHttpClient http;
  private final List<String> queries;
  private final Random random = new Random(1);

  /** A kind of search, with the exact result of each query. {@code filter} is JSON. */
  private record Kind(String name, String filter, List<Set<String>> exact) {
    boolean isFiltered() {
      return !filter.equals("null");
    }
  }

  private RecallBench(SampoProcess server, RawHttpClient http, DataSet data) {
    this.server = server;
    this.http = http;
    queries =
        IntStream.range(0, Math.min(MAX_QUERIES, data.queries().rows()))
            .mapToObj(i -> Arrays.toString(data.queries().row(i)))
            .toList();
  }

  static void run(DataSet data, Path folder) throws IOException {
    try (var server = SampoProcess.start(folder, SampoProcess.PRODUCTION);
        var http = new RawHttpClient(server.url())) {
      var bench = new RecallBench(server, http, data);
      bench.load(data);
      var kinds = bench.kinds(data);
      bench.measureCost(kinds);
      server.stop();
      server.environment(
          Map.of("SAMPO__SERVICE__RECALL_CPU_PERCENT", "100", "QDRANT__STORAGE__WARM_UP", "false"));
      server.start();
      bench.measure(kinds);
    }
  }

  private void load(DataSet data) throws IOException {
    try (var grpc = new GrpcProtocolClient(server.grpcPort())) {
      grpc.create(NAME, BenchCollection.METRICS, data.vectors().columns());
      for (int from = 0; from < data.size(); from += BATCH) {
        grpc.store(
            NAME, BenchCollection.METRICS, data, from, Math.min(data.size(), from + BATCH), true);
      }
    }
    // A collection is also green while its last segment waits to be sealed.
    for (int green = 0; green < 15; ) {
      Waits.sleep(Duration.ofSeconds(1));
      green = call("GET", COLLECTION, "").path("status").asText().equals("green") ? green + 1 : 0;
    }
  }

  /**
   * Returns unfiltered searches, and those with the data set's widest filter, which use the graph.
   */
  private List<Kind> kinds(DataSet data) throws IOException {
    var kinds = new ArrayList<>(List.of(kind("unfiltered", "null")));
    var byMatches = new TreeMap<Long, Map.Entry<String, JsonNode>>();
    for (var filter : data.filters().entrySet()) {
      var count =
          call("POST", COLLECTION + "/points/count", "{\"filter\":" + filter.getValue() + "}");
      byMatches.put(count.path("count").asLong(), filter);
    }
    if (!byMatches.isEmpty()) {
      var widest = byMatches.lastEntry().getValue();
      kinds.add(kind("filter " + widest.getKey(), widest.getValue().toString()));
    }
    return kinds;
  }

  private Kind kind(String name, String filter) throws IOException {
    var exact = new ArrayList<Set<String>>();
    for (var query : queries) {
      exact.add(Set.copyOf(search(query, filter, "{\"exact\":true}")));
    }
    return new Kind(name, filter, exact);
  }

  private void measure(List<Kind> kinds) throws IOException {
    searchUntil(kinds, entry -> entry.path("samples").asInt() >= ESTIMATE_SAMPLES);
    for (var kind : kinds) {
      System.out.printf(
          "%s, default beam: measured %s, actual %.4f%n",
          kind.name(), estimate(kind), recall(kind, "{}"));
    }
    call("PATCH", COLLECTION, "{\"metadata\":{\"sampo_recall\":" + TARGET + "}}");
    searchUntil(
        kinds,
        entry -> !entry.path("beams").isEmpty() && entry.path("samples").asInt() >= TUNING_SAMPLES);
    for (var kind : kinds) {
      System.out.printf(
          "%s, target %s: beam %s, measured %s, actual %.4f%n",
          kind.name(),
          TARGET,
          report(kind).at("/beams/0/hnsw_ef"),
          estimate(kind),
          recall(kind, "{}"));
      compareWithFixedBeam(kind);
    }
  }

  private void searchUntil(List<Kind> kinds, Predicate<JsonNode> isComplete) throws IOException {
    long start = System.nanoTime();
    for (var waited : kinds) {
      while (!isComplete.test(report(waited))) {
        if (System.nanoTime() - start > MAX_WAIT.toNanos()) {
          throw new IOException("too few samples: " + report(waited));
        }
        searchAtRandom(kinds);
      }
    }
  }

  private void searchAtRandom(List<Kind> kinds) throws IOException {
    for (int i = 0; i < 20; i++) {
      var kind = kinds.get(random.nextInt(kinds.size()));
      search(queries.get(random.nextInt(queries.size())), kind.filter(), "{}");
      Waits.sleep(SEARCH_INTERVAL);
    }
  }

  private void measureCost(List<Kind> kinds) throws IOException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < COST_PERIOD.toNanos()) {
      searchAtRandom(kinds);
    }
    double nanos = (double) (System.nanoTime() - start);
    int samples = 0;
    for (var kind : kinds) {
      samples += report(kind).path("samples").asInt();
    }
    System.out.printf(
        "default settings: %.1f samples a second, %.2f %% of a core%n",
        samples * 1e9 / nanos, 100 * cpuNanos("sampo-recall") / nanos);
  }

  private void compareWithFixedBeam(Kind kind) throws IOException {
    int low = LIMIT;
    int high = MAX_BEAM;
    while (low < high) {
      int middle = (int) Math.sqrt((double) low * high);
      if (recall(kind, beam(middle)) >= TARGET) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    long tuned = 0;
    long fixed = 0;
    for (int round = 0; round < ROUNDS; round++) {
      tuned += searchNanos(kind, "{}");
      fixed += searchNanos(kind, beam(low));
    }
    double searches = ROUNDS * queries.size();
    System.out.printf(
        "  best fixed beam %d; CPU of the read threads: tuned %.3f ms, fixed %.3f ms, ratio %.2f%n",
        low, tuned / searches / 1e6, fixed / searches / 1e6, (double) tuned / fixed);
  }

  private static String beam(int ef) {
    return "{\"hnsw_ef\":" + ef + "}";
  }

  private long searchNanos(Kind kind, String params) throws IOException {
    long before = cpuNanos("sampo-reads");
    var _ = recall(kind, params);
    return cpuNanos("sampo-reads") - before;
  }

  private double recall(Kind kind, String params) throws IOException {
    long found = 0;
    long all = 0;
    for (int i = 0; i < queries.size(); i++) {
      var exact = kind.exact().get(i);
      found +=
          search(queries.get(i), kind.filter(), params).stream().filter(exact::contains).count();
      all += exact.size();
    }
    return (double) found / all;
  }

  private String estimate(Kind kind) throws IOException {
    var entry = report(kind);
    return "%s +- %s (%s samples)"
        .formatted(entry.path("recall"), entry.path("standard_error"), entry.path("samples"));
  }

  private JsonNode report(Kind kind) throws IOException {
    return call("GET", COLLECTION + "/recall", "")
        .path("searches")
        .valueStream()
        .filter(entry -> entry.path("filtered").asBoolean() == kind.isFiltered())
        .findFirst()
        .orElseGet(DataSet.JSON::missingNode);
  }

  private List<String> search(String query, String filter, String params) throws IOException {
    var body =
        "{\"query\":%s,\"filter\":%s,\"params\":%s,\"limit\":%d}"
            .formatted(query, filter, params, LIMIT);
    return call("POST", COLLECTION + "/points/query", body).findValuesAsText("id");
  }

  private JsonNode call(String method, String path, String body) throws IOException {
    var response = http.send(method, path, Optional.of(body).filter(text -> !text.isEmpty()));
    if (response.status() != 200) {
      throw new IOException(response.text());
    }
    return DataSet.JSON.readTree(response.body()).path("result");
  }

  /** Returns the CPU time of the server's threads with this prefix, from Linux's scheduler. */
  private long cpuNanos(String prefix) throws IOException {
    long nanos = 0;
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + server.pid() + "/task"))) {
      for (var thread : threads) {
        try {
          if (Files.readString(thread.resolve("comm")).startsWith(prefix)) {
            nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
          }
        } catch (NoSuchFileException _) {
          // Another thread has ended meanwhile.
        }
      }
    }
    return nanos;
  }
}
