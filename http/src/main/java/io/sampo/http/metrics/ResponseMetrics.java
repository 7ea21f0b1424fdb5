package io.sampo.http.metrics;

import io.sampo.cluster.api.requests.LatencyStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Renders response counts and latencies of the REST or gRPC API. */
final class ResponseMetrics {
  private static final double MICROS_PER_SECOND = 1e6;

  /** The statistics of one endpoint and status code, with their labels. */
  private record Row(List<String> labels, boolean isSuccessStatus, LatencyStats durations) {}

  private final List<Row> rows = new ArrayList<>();

  /** Adds the statistics of REST endpoints, with {@code more} as additional labels. */
  void addRest(SortedMap<String, SortedMap<Integer, LatencyStats>> byEndpoint, List<String> more) {
    byEndpoint.forEach((endpoint, byStatus) -> {
      int space = endpoint.indexOf(' ');
      var path = endpoint.substring(space + 1);
      if (isPointEndpoint(path)) {
        add(List.of("method", endpoint.substring(0, space), "endpoint", path), byStatus, 200, more);
      }
    });
  }

  /** Adds the statistics of gRPC methods. */
  void addGrpc(SortedMap<String, SortedMap<Integer, LatencyStats>> byEndpoint, List<String> more) {
    byEndpoint.forEach((endpoint, byStatus) -> {
      if (endpoint.startsWith("/qdrant.Points/")) {
        add(List.of("endpoint", endpoint), byStatus, 0, more);
      }
    });
  }

  /** Returns true for the endpoints that get metrics: those on points, indexes and facets. */
  private static boolean isPointEndpoint(String path) {
    var collection = "/collections/{collection_name}";
    return path.startsWith(collection + "/points")
        || path.startsWith(collection + "/index")
        || path.equals(collection + "/facet");
  }

  private void add(
      List<String> endpoint, Map<Integer, LatencyStats> byStatus, int well, List<String> more) {
    byStatus.forEach((status, durations) -> {
      var labels = new ArrayList<>(endpoint);
      labels.addAll(List.of("status", Integer.toString(status)));
      labels.addAll(more);
      rows.add(new Row(labels, status == well, durations));
    });
  }

  /** Writes the metrics, with {@code interfaceName} ("rest" or "grpc") in their names. */
  void write(PrometheusTextBuilder out, String interfaceName) {
    var name = interfaceName + "_responses_";
    var total = out.counter(name + "total", "Responses by endpoint and status.");
    rows.forEach(row -> total.sample("", count(row.durations().count()), row.labels()));
    var good = rows.stream().filter(Row::isSuccessStatus).toList();
    var avg = out.gauge(name + "avg_duration_seconds", "Mean latency of successful requests.");
    good.forEach(row -> avg.sample("", seconds(row.durations().avgMicros()), row.labels()));
    var min = out.gauge(name + "min_duration_seconds", "Minimum latency of successful requests.");
    good.forEach(
        row -> min.sample("", seconds((double) row.durations().minMicros()), row.labels()));
    var max = out.gauge(name + "max_duration_seconds", "Maximum latency of successful requests.");
    good.forEach(
        row -> max.sample("", seconds((double) row.durations().maxMicros()), row.labels()));
    var spread = out.histogram(name + "duration_seconds", "Latency of successful requests.");
    good.forEach(row -> spread(spread, row));
  }

  private static void spread(PrometheusTextBuilder.Family family, Row row) {
    var durations = row.durations();
    for (int i = 0; i < LatencyStats.LIMITS_SECONDS.size(); i++) {
      var limit = PrometheusTextBuilder.text(LatencyStats.LIMITS_SECONDS.get(i));
      family.sample("_bucket", count(durations.upTo().get(i)), upTo(row.labels(), limit));
    }
    family.sample("_bucket", count(durations.count()), upTo(row.labels(), "+Inf"));
    family.sample("_sum", seconds((double) durations.totalMicros()), row.labels());
    family.sample("_count", count(durations.count()), row.labels());
  }

  private static List<String> upTo(List<String> labels, String limit) {
    var all = new ArrayList<>(labels);
    all.addAll(List.of("le", limit));
    return all;
  }

  private static String seconds(double micros) {
    return PrometheusTextBuilder.text(micros / MICROS_PER_SECOND);
  }

  private static String count(long count) {
    return Long.toString(count);
  }
}
