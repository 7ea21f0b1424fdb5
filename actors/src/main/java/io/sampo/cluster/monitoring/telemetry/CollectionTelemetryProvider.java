package io.sampo.cluster.monitoring.telemetry;

import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Supplies a node's collection telemetry. Thread-safe. */
public interface CollectionTelemetryProvider {
  int collectionCount();

  /** Returns true if a collection or alias with this name exists. */
  boolean exists(String nameOrAlias);

  /** Returns the telemetry of all collections, sorted by name. */
  CompletionStage<List<CollectionTelemetry>> collections();
}
