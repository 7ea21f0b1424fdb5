package io.sampo.storage.model;

import java.util.Map;

/**
 * The replicated state of one point: the values of its registers and their stamps. Replicas
 * exchange such states, and every point write is expressed as one.
 *
 * @param payload the present keys; for a deleted point, its hidden ones
 * @param vectors the present vectors as stored, so already normalized for cosine
 */
public record PointState(
    PointId id, PointStamps stamps, Payload payload, Map<String, VectorValue> vectors) {

  /** Returns a state with stamps but no payload or vectors. */
  public static PointState of(PointId id, PointStamps stamps) {
    return new PointState(id, stamps, Payload.EMPTY, Map.of());
  }
}
