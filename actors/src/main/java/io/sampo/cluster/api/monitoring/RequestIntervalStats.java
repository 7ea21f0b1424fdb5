package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.requests.ResponseLatencyHistogram;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The request counts and latencies of the whole cluster during one time interval of the {@link
 * RequestHistory}.
 */
public record RequestIntervalStats(
    Instant start, Map<RequestHistory.Category, ResponseLatencyHistogram> counts) {
  /**
   * Adds up the peers' request statistics for each time interval. The result covers the history up
   * to interval number {@code end} (exclusive), including intervals without requests.
   */
  public static List<RequestIntervalStats> sum(Stream<RequestHistory.Sample> samples, long end) {
    var sums =
        samples.collect(
            Collectors.groupingBy(
                RequestHistory.Sample::interval,
                Collectors.toMap(
                    RequestHistory.Sample::category,
                    RequestHistory.Sample::counts,
                    ResponseLatencyHistogram::plus)));
    return LongStream.range(end - RequestHistory.INTERVALS, end)
        .mapToObj(
            interval ->
                new RequestIntervalStats(
                    Instant.ofEpochSecond(interval * RequestHistory.INTERVAL_SECONDS),
                    sums.getOrDefault(interval, Map.of())))
        .toList();
  }

  public ResponseLatencyHistogram of(RequestHistory.Category category) {
    return counts.getOrDefault(category, ResponseLatencyHistogram.NONE);
  }
}
