package io.sampo.truth;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A minimal REST or gRPC client for the ground-truth check. Thread-safe. Cosine vectors are
 * unnamed; other metrics use a second collection, with vectors named after the metric.
 */
public interface ProtocolClient extends AutoCloseable {
  /** A search hit: point id and score. */
  record Hit(int id, double score) {}

  /** A point as retrieved from the server. */
  record RetrievedPoint(int id, JsonNode payload, float[] vector) {}

  /** Returns the protocol's name for the report. */
  String name();

  /** Creates a collection with one vector per metric. A single vector is unnamed. */
  void create(String collection, Set<Metric> metrics, int dimension);

  /**
   * Upserts points and waits until they are searchable.
   *
   * @param withPayload whether to include payloads
   */
  void store(
      String collection, Set<Metric> metrics, DataSet data, int from, int to, boolean withPayload);

  /** Runs an exact search. */
  List<Hit> search(String collection, Optional<String> vectorName, GroundTruthQuery request);

  /** Counts the points that match the filter, or all points if there is none. */
  long count(String collection, Optional<JsonNode> filter);

  /** Retrieves points with their payload and unnamed vector. */
  List<RetrievedPoint> retrieve(String collection, List<Integer> ids);

  @Override
  void close();
}
