package io.sampo.cluster.operations.overview;

import io.sampo.cluster.operations.telemetry.RequestHistory;
import io.sampo.cluster.operations.telemetry.ResponseCounts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The responses of all peers in one interval of the {@link RequestHistory}. */
public record RequestIntervalStats(
    Instant start, Map<RequestHistory.Category, ResponseCounts> counts) {
  /**
   * Sums the samples per time interval. Returns every interval of the history before index {@code
   * end}, including those without samples.
   */
  static List<RequestIntervalStats> sum(Stream<RequestHistory.Sample> samples, long end) {
    var sums =
        samples.collect(
            Collectors.groupingBy(
                RequestHistory.Sample::interval,
                Collectors.toMap(
                    RequestHistory.Sample::category,
                    RequestHistory.Sample::counts,
                    ResponseCounts::plus)));
    return LongStream.range(end - RequestHistory.INTERVALS, end)
        .mapToObj(
            interval ->
                new RequestIntervalStats(
                    Instant.ofEpochSecond(interval * RequestHistory.INTERVAL_SECONDS),
                    sums.getOrDefault(interval, Map.of())))
        .toList();
  }

  public ResponseCounts of(RequestHistory.Category category) {
    return counts.getOrDefault(category, ResponseCounts.NONE);
  }
}
