package io.sampo.storage.model;

import java.util.Map;

/**
 * The replicated state of one point: its payload and vectors with their last-writer-wins
 * timestamps. Replicas exchange such states, and every point write is expressed as one.
 *
 * @param payload the present keys; for a deleted point, those written after the delete
 * @param vectors the present vectors as stored, so already normalized for cosine
 */
public record ReplicatedPoint(
    PointId id, PointWriteTimestamps stamps, Payload payload, Map<String, VectorValue> vectors) {

  /** Returns a point state with write timestamps but no payload or vectors. */
  public static ReplicatedPoint of(PointId id, PointWriteTimestamps stamps) {
    return new ReplicatedPoint(id, stamps, Payload.EMPTY, Map.of());
  }
}
