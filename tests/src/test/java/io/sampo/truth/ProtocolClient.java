package io.sampo.truth;

import com.fasterxml.jackson.databind.JsonNode;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.util.List;
import java.util.Optional;

/**
 * A minimal REST or gRPC client for the ground-truth check. Thread-safe. Cosine vectors are
 * unnamed; other metrics use a second collection, with vectors named after the metric.
 */
public interface ProtocolClient extends AutoCloseable {
  /** A search hit: point id and score. */
  record Hit(int id, double score) {}

  /** A point as retrieved from the server. Its payload has the form of gRPC in both protocols. */
  record RetrievedPoint(int id, Value payload, float[] vector) {}

  /** Returns the protocol's name for the report. */
  String name();

  /** Creates a collection with one vector per metric. A single vector is unnamed. */
  void create(DataSetCollection place, int dimension);

  /** Upserts points and waits until they are searchable. */
  void store(DataSetCollection place, DataSet data, int from, int to);

  /** Runs an exact search. */
  List<Hit> search(GroundTruthQuery request);

  /** Counts the points that match the filter, or all points if there is none. */
  long count(String collection, Optional<JsonNode> filter);

  /** Retrieves points with their payload and unnamed vector. */
  List<RetrievedPoint> retrieve(String collection, List<Integer> ids);

  @Override
  void close();
}
