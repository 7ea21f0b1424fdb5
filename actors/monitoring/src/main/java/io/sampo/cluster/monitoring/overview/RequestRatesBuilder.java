package io.sampo.cluster.monitoring.overview;

import io.sampo.cluster.api.monitoring.RequestRates;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.requests.RequestHistory.Category;
import io.sampo.cluster.api.requests.ResponseLatencyHistogram;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Adds up the request histories of all peers. Has no side effects. */
final class RequestRatesBuilder {
  private RequestRatesBuilder() {}

  /** Covers the intervals before number {@code end}, including those without requests. */
  static RequestRates build(Stream<RequestHistory.Sample> samples, long end, List<PeerId> missing) {
    var sums =
        samples.collect(
            Collectors.groupingBy(
                RequestHistory.Sample::interval,
                Collectors.toMap(
                    RequestHistory.Sample::category,
                    RequestHistory.Sample::counts,
                    ResponseLatencyHistogram::plus)));
    return new RequestRates(
        RequestHistory.INTERVAL_SECONDS,
        missing.stream().map(PeerId::value).toList(),
        LongStream.range(end - RequestHistory.INTERVALS, end)
            .mapToObj(interval -> sample(interval, sums.getOrDefault(interval, Map.of())))
            .toList());
  }

  private static RequestRates.Sample sample(
      long interval, Map<Category, ResponseLatencyHistogram> counts) {
    return new RequestRates.Sample(
        Instant.ofEpochSecond(interval * RequestHistory.INTERVAL_SECONDS),
        rate(counts, Category.READ),
        rate(counts, Category.WRITE),
        rate(counts, Category.OTHER));
  }

  private static RequestRates.Rate rate(
      Map<Category, ResponseLatencyHistogram> all, Category category) {
    var counts = all.getOrDefault(category, ResponseLatencyHistogram.NONE);
    return new RequestRates.Rate(
        (double) counts.total() / RequestHistory.INTERVAL_SECONDS,
        (double) counts.errors() / RequestHistory.INTERVAL_SECONDS,
        counts.quantileMillis(0.5).map(Double::floatValue).orElse(null),
        counts.quantileMillis(0.99).map(Double::floatValue).orElse(null));
  }
}
