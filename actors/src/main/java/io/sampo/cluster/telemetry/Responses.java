package io.sampo.cluster.telemetry;

import java.util.Collections;
import java.util.SortedMap;

/**
 * The response statistics of one API, REST or gRPC.
 *
 * @param byEndpoint latencies by endpoint and status
 * @param byCollection latencies of successful requests by collection, endpoint and status
 */
public record Responses(
    SortedMap<String, SortedMap<Integer, Durations>> byEndpoint,
    SortedMap<String, SortedMap<String, SortedMap<Integer, Durations>>> byCollection) {

  public Responses {
    byEndpoint = Collections.unmodifiableSortedMap(byEndpoint);
    byCollection = Collections.unmodifiableSortedMap(byCollection);
  }

  /** Returns the statistics for one endpoint and status. */
  public Durations of(String endpoint, int status) {
    return byEndpoint
        .getOrDefault(endpoint, Collections.emptySortedMap())
        .getOrDefault(status, Durations.NONE);
  }

  /** Returns the statistics for one endpoint, status and collection. */
  public Durations of(String endpoint, int status, String collection) {
    return byCollection
        .getOrDefault(collection, Collections.emptySortedMap())
        .getOrDefault(endpoint, Collections.emptySortedMap())
        .getOrDefault(status, Durations.NONE);
  }
}
