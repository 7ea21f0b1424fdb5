package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.storage.engine.NestedPayloadEditResolver;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Translates an update request into the input for one shard's replica. If the operation depends on
 * stored data (a filter, an upsert mode or a nested payload path), the replica resolves it later.
 */
final class ReplicaWriteRequestFactory {
  /** Timeout for resolving a filter on a shard. Slower updates are rejected, not partly applied. */
  private static final Duration RESOLVE_LIMIT = Duration.ofSeconds(60);

  private ReplicaWriteRequestFactory() {}

  /** Converts a request, already restricted to one shard's points, to the input for its replica. */
  static ReplicaWriteRequest of(UpdateRequest request) {
    return switch (request) {
      case UpdateRequest.Upsert(var points, var mode, var filter, _) ->
          mode == UpdateRequest.UpdateMode.UPSERT && filter == null
              ? new ReplicaWriteRequest.Resolved(new UpdateOperation.Upsert(points))
              : new ReplicaWriteRequest.Conditional(
                  (view, memory) -> upsert(view, points, mode, filter));
      case UpdateRequest.Delete(var points, _) -> byIds(points, UpdateOperation.DeletePoints::new);
      case UpdateRequest.UpdateVectors(var points, var filter, _) ->
          filter == null
              ? new ReplicaWriteRequest.Resolved(new UpdateOperation.UpdateVectors(points))
              : new ReplicaWriteRequest.Conditional(
                  (view, memory) -> updateVectors(view, points, filter));
      case UpdateRequest.DeleteVectors(var ids, var filter, var names, _) ->
          filter == null
              ? new ReplicaWriteRequest.Resolved(
                  new UpdateOperation.DeleteVectors(ids == null ? List.of() : ids, names))
              : new ReplicaWriteRequest.Conditional(
                  (view, memory) -> deleteVectors(view, ids, filter, names, memory));
      case UpdateRequest.SetPayload(var payload, var points, var key, _) ->
          key == null
              ? byIds(points, ids -> new UpdateOperation.SetPayload(ids, payload, null))
              : new ReplicaWriteRequest.Conditional(
                  (view, memory) ->
                      NestedPayloadEditResolver.set(
                          view, ids(view, points, memory), payload, key, memory));
      case UpdateRequest.OverwritePayload(var payload, var points, _) ->
          byIds(points, ids -> new UpdateOperation.OverwritePayload(ids, payload));
      case UpdateRequest.DeletePayload(var keys, var points, _) ->
          NestedPayloadEditResolver.isNested(keys)
              ? new ReplicaWriteRequest.Conditional(
                  (view, memory) ->
                      NestedPayloadEditResolver.delete(
                          view, ids(view, points, memory), keys, memory))
              : byIds(points, ids -> new UpdateOperation.DeletePayload(ids, keys));
      case UpdateRequest.ClearPayload(var points, _) ->
          byIds(points, UpdateOperation.ClearPayload::new);
    };
  }

  private static ReplicaWriteRequest byIds(
      PointSelector points, Function<List<PointId>, UpdateOperation> operation) {
    return switch (points) {
      case PointSelector.Ids(var ids) -> new ReplicaWriteRequest.Resolved(operation.apply(ids));
      case PointSelector.Matching _ ->
          new ReplicaWriteRequest.Conditional(
              (view, memory) -> operation.apply(ids(view, points, memory)));
    };
  }

  private static List<PointId> ids(
      LocalShardReader view, PointSelector points, Reservation memory) {
    return switch (points) {
      case PointSelector.Ids(var ids) -> ids;
      case PointSelector.Matching(var filter) ->
          view.readSync(new ShardReadRequest.MatchingIds(filter), deadline().reserving(memory));
    };
  }

  private static UpdateOperation upsert(
      LocalShardReader view,
      List<Point> points,
      UpdateRequest.UpdateMode mode,
      @Nullable Filter filter) {
    var ids = points.stream().map(Point::id).toList();
    var existing = existing(view, ids);
    var matching = filter == null ? existing : matching(view, existing, filter);
    var taken =
        points.stream()
            .filter(
                point ->
                    switch (mode) {
                      case UPSERT ->
                          !existing.contains(point.id()) || matching.contains(point.id());
                      case INSERT_ONLY -> !existing.contains(point.id());
                      case UPDATE_ONLY -> matching.contains(point.id());
                    })
            .toList();
    return new UpdateOperation.Upsert(taken);
  }

  /**
   * Builds a vector update for the points that match the filter. Ids of nonexistent points are kept
   * in the operation, so that applying it reports them as not found.
   */
  private static UpdateOperation updateVectors(
      LocalShardReader view, List<PointVectors> points, Filter filter) {
    var existing = existing(view, points.stream().map(PointVectors::id).toList());
    var matching = matching(view, existing, filter);
    return new UpdateOperation.UpdateVectors(
        points.stream()
            .filter(point -> !existing.contains(point.id()) || matching.contains(point.id()))
            .toList());
  }

  private static UpdateOperation deleteVectors(
      LocalShardReader view,
      @Nullable List<PointId> ids,
      Filter filter,
      List<String> names,
      Reservation memory) {
    var all =
        new ArrayList<>(
            view.readSync(new ShardReadRequest.MatchingIds(filter), deadline().reserving(memory)));
    if (ids != null) {
      all.addAll(ids);
    }
    return new UpdateOperation.DeleteVectors(all, names);
  }

  private static Set<PointId> existing(LocalShardReader view, List<PointId> ids) {
    var found = new HashSet<PointId>();
    var read = new ShardReadRequest.Retrieve(ids, PayloadSelector.NONE, VectorSelector.NONE);
    view.readSync(read, deadline()).stream().map(PointRecord::id).forEach(found::add);
    return found;
  }

  private static Set<PointId> matching(LocalShardReader view, Set<PointId> ids, Filter filter) {
    return ids.isEmpty()
        ? Set.of()
        : new HashSet<>(
            view.readSync(
                new ShardReadRequest.MatchingIds(Filter.must(new Condition.HasId(ids)).and(filter)),
                deadline()));
  }

  private static Deadline deadline() {
    return Deadline.in("Resolving the filter of an update", RESOLVE_LIMIT);
  }
}
