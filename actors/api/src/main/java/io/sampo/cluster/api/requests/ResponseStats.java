package io.sampo.cluster.api.requests;

import java.util.Collections;
import java.util.SortedMap;

/**
 * The response statistics of one API, REST or gRPC.
 *
 * @param byEndpoint latencies by endpoint and status
 * @param byCollection latencies of successful requests by collection, endpoint and status
 */
public record ResponseStats(
    SortedMap<String, SortedMap<Integer, LatencyStats>> byEndpoint,
    SortedMap<String, SortedMap<String, SortedMap<Integer, LatencyStats>>> byCollection) {

  public ResponseStats {
    byEndpoint = Collections.unmodifiableSortedMap(byEndpoint);
    byCollection = Collections.unmodifiableSortedMap(byCollection);
  }

  public LatencyStats of(String endpoint, int status) {
    return byEndpoint
        .getOrDefault(endpoint, Collections.emptySortedMap())
        .getOrDefault(status, LatencyStats.NONE);
  }

  public LatencyStats of(String endpoint, int status, String collection) {
    return byCollection
        .getOrDefault(collection, Collections.emptySortedMap())
        .getOrDefault(endpoint, Collections.emptySortedMap())
        .getOrDefault(status, LatencyStats.NONE);
  }
}
