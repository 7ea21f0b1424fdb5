package io.sampo.storage.model;

import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to one shard as stored in the WAL. Filters are already resolved to ids, so a replay
 * affects the same points. An empty id list is logged but changes nothing.
 */
public sealed interface UpdateOperation {
  /** An operation on the shard as a whole, which names no points. */
  sealed interface OfShard extends UpdateOperation {}

  /** Inserts or replaces whole points. If an id repeats, the last one wins. */
  record Upsert(List<Point> points) implements UpdateOperation {}

  /** Removes points; ids that do not exist are ignored. */
  record DeletePoints(List<PointId> ids) implements UpdateOperation {}

  /** Replaces the named vectors of existing points. */
  record UpdateVectors(List<PointVectors> points) implements UpdateOperation {}

  /** Removes the named vectors of existing points. */
  record DeleteVectors(List<PointId> ids, List<String> names) implements UpdateOperation {}

  /**
   * Merges keys into the payload, or into the object at {@code key}. The result of a merge at a key
   * depends on the current payload, so replicas log such a merge as {@link PutPayloadKeys}.
   */
  record SetPayload(List<PointId> ids, Payload payload, @Nullable JsonPath key)
      implements UpdateOperation {}

  /** Replaces the payload. */
  record OverwritePayload(List<PointId> ids, Payload payload) implements UpdateOperation {}

  /** Removes the values at these paths. Nested paths are logged as {@link PutPayloadKeys}. */
  record DeletePayload(List<PointId> ids, List<JsonPath> keys) implements UpdateOperation {}

  /** Sets or removes whole top-level keys, individually per point. Each id occurs once. */
  record PutPayloadKeys(List<PayloadKeyEdit> points) implements UpdateOperation {}

  /** Empties the payload. */
  record ClearPayload(List<PointId> ids) implements UpdateOperation {}

  /** Creates or replaces a payload index. */
  record CreateFieldIndex(JsonPath field, FieldSchema schema) implements OfShard {}

  /** Drops a payload index; one that does not exist is ignored. */
  record DeleteFieldIndex(JsonPath field) implements OfShard {}

  /** Adds a named vector that no point has yet. */
  record CreateVectorName(String name, NewVector vector) implements OfShard {}

  /** Drops a named vector and its data. */
  record DeleteVectorName(String name) implements OfShard {}

  /**
   * Gives the shard these vectors and payload indexes, and drops all others. Each replica logs it
   * for itself. The four operations above occur only in the logs of 0.4.0 and earlier.
   */
  record SetSchema(ShardSchema schema) implements OfShard {}

  /**
   * Merges points copied from another replica by last-writer-wins, using their own timestamps and
   * not this operation's. Idempotent.
   */
  record MergePoints(List<ReplicatedPoint> points) implements UpdateOperation {}

  /** Drops all points and tombstones, however recent. Vector names and payload indexes remain. */
  record Reset() implements OfShard {}
}
