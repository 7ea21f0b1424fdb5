package io.sampo.storage.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's point update, before filters are resolved to ids and points are routed to shards.
 * {@code shardKey} is {@code null} if the client gave none.
 */
public sealed interface UpdateRequest {
  @Nullable ShardKeySelector shardKey();

  /** Returns true if a filter or an update mode decides which points the update changes. */
  default boolean hasCondition() {
    return filter() != null
        || (this instanceof Upsert upsert && upsert.mode() != UpdateMode.UPSERT);
  }

  /** Returns the filter that selects the update's points, or that the listed ones must match. */
  default @Nullable Filter filter() {
    return selector() instanceof PointSelector.Matching(var filter) ? filter : null;
  }

  /** Returns the points that the update reads or changes, or {@code null} if it has no selector. */
  default @Nullable PointSelector selector() {
    return switch (this) {
      case Upsert _, UpdateVectors _ -> null;
      case DeleteVectors(var ids, var filter, _, _) ->
          ids == null && filter != null ? new PointSelector.Matching(filter) : null;
      case Delete delete -> delete.points();
      case SetPayload set -> set.points();
      case OverwritePayload overwrite -> overwrite.points();
      case DeletePayload delete -> delete.points();
      case ClearPayload clear -> clear.points();
    };
  }

  /** Writes whole points. An existing point is replaced only if it matches the filter, if any. */
  record Upsert(
      List<Point> points,
      UpdateMode mode,
      @Nullable Filter filter,
      @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  record Delete(PointSelector points, @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /** Replaces vectors, skipping points that do not match {@code filter}, if set. */
  record UpdateVectors(
      List<PointVectors> points, @Nullable Filter filter, @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /**
   * Removes named vectors from points. Only 0.6.0 and earlier give both a filter and ids; the
   * removal then applies first to the matching points and then to the listed ones.
   */
  record DeleteVectors(
      @Nullable List<PointId> ids,
      @Nullable Filter filter,
      List<String> names,
      @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /** Merges keys into the payload, at the root or at {@code key}. */
  record SetPayload(
      Payload payload,
      PointSelector points,
      @Nullable JsonPath key,
      @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /** Replaces the whole payload. */
  record OverwritePayload(
      Payload payload, PointSelector points, @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /** Removes payload paths. */
  record DeletePayload(
      List<JsonPath> keys, PointSelector points, @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /** Removes the whole payload. */
  record ClearPayload(PointSelector points, @Nullable ShardKeySelector shardKey)
      implements UpdateRequest {}

  /** Whether an upsert may insert and update points, only insert, or only update. */
  enum UpdateMode {
    UPSERT,
    INSERT_ONLY,
    UPDATE_ONLY
  }
}
