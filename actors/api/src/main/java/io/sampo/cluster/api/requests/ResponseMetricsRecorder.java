package io.sampo.cluster.api.requests;

import io.sampo.storage.model.PeerId;
import java.time.InstantSource;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Records the latency and status of the responses of one API, REST or gRPC. Thread-safe. */
public final class ResponseMetricsRecorder {
  /**
   * Maximum number of collections with their own statistics. Clients can send arbitrary collection
   * names, and each tracked name costs a few kilobytes.
   */
  private static final int MAX_COLLECTIONS = 10_000;

  private final InstantSource clock;
  private final RequestProfiler profiler;
  private final RequestHistory history;
  private final Map<String, Map<Integer, DurationRecorder>> byEndpoint = new ConcurrentHashMap<>();
  private final Map<String, Map<String, Map<Integer, DurationRecorder>>> byCollection =
      new ConcurrentHashMap<>();

  public ResponseMetricsRecorder(InstantSource clock) {
    this(
        clock,
        new RequestProfiler(
            new PeerId(0),
            new SlowRequestLog(SlowRequestLog.DEFAULT_THRESHOLD, clock),
            TraceExporter.NONE),
        new RequestHistory(clock));
  }

  public ResponseMetricsRecorder(
      InstantSource clock, RequestProfiler profiler, RequestHistory history) {
    this.clock = clock;
    this.profiler = profiler;
    this.history = history;
  }

  /** Returns the profiler, which a node's REST and gRPC recorders share. */
  public RequestProfiler profiler() {
    return profiler;
  }

  /**
   * Records one response.
   *
   * @param endpoint the route or method, from a fixed set
   * @param succeeded true if the request succeeded
   * @param collection the collection that the request names, or {@code null}
   */
  public void record(
      String endpoint, int status, long nanos, boolean succeeded, @Nullable String collection) {
    record(byEndpoint, endpoint, status, nanos, succeeded);
    history.record(endpoint, nanos, succeeded);
    if (succeeded && collection != null) {
      var known = byCollection.get(collection);
      if (known == null && byCollection.size() < MAX_COLLECTIONS) {
        known = byCollection.computeIfAbsent(collection, _ -> new ConcurrentHashMap<>());
      }
      if (known != null) {
        record(known, endpoint, status, nanos, true);
      }
    }
  }

  private void record(
      Map<String, Map<Integer, DurationRecorder>> recorders,
      String endpoint,
      int status,
      long nanos,
      boolean succeeded) {
    recorders
        .computeIfAbsent(endpoint, _ -> new ConcurrentHashMap<>())
        .computeIfAbsent(status, _ -> new DurationRecorder(clock))
        .record(nanos, succeeded);
  }

  /** Returns the number of completed requests of the given kind. */
  public long count(RequestKind kind) {
    long count = 0;
    for (var endpoint : byEndpoint.entrySet()) {
      if (RequestKind.of(endpoint.getKey()).orElse(null) == kind) {
        for (var recorder : endpoint.getValue().values()) {
          count += recorder.durations().count();
        }
      }
    }
    return count;
  }

  /** Returns the statistics so far, and drops those of collections that do not exist. */
  public ResponseStats responses(Predicate<String> exists) {
    byCollection.keySet().removeIf(exists.negate());
    var split = new TreeMap<String, SortedMap<String, SortedMap<Integer, LatencyStats>>>();
    byCollection.forEach((collection, recorders) -> split.put(collection, durations(recorders)));
    return new ResponseStats(durations(byEndpoint), split);
  }

  private static SortedMap<String, SortedMap<Integer, LatencyStats>> durations(
      Map<String, Map<Integer, DurationRecorder>> recorders) {
    var all = new TreeMap<String, SortedMap<Integer, LatencyStats>>();
    recorders.forEach((endpoint, byStatus) -> {
      var durations = new TreeMap<Integer, LatencyStats>();
      byStatus.forEach((status, recorder) -> durations.put(status, recorder.durations()));
      all.put(endpoint, durations);
    });
    return all;
  }
}
