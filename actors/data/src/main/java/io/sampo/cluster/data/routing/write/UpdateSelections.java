package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.control.ring.HashRing;
import io.sampo.shard.model.RingSlice;
import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Inspects and narrows the points that an update selects. */
public final class UpdateSelections {

  private UpdateSelections() {}

  /** Returns the point ids of a request, or empty if it selects points by filter. */
  public static Optional<List<PointId>> ids(UpdateRequest request) {
    if (request instanceof UpdateRequest.Upsert upsert) {
      return Optional.of(upsert.points().stream().map(Point::id).toList());
    }
    if (request instanceof UpdateRequest.UpdateVectors update) {
      return Optional.of(update.points().stream().map(PointVectors::id).toList());
    }
    if (request instanceof UpdateRequest.DeleteVectors(var ids, var filter, _, _)) {
      return filter == null ? Optional.of(ids == null ? List.of() : ids) : Optional.empty();
    }
    return request.selector() instanceof PointSelector.Ids(var ids)
        ? Optional.of(ids)
        : Optional.empty();
  }

  /** Returns the ids that the request names and that must exist. */
  public static List<PointId> editedIds(UpdateRequest request) {
    if (request instanceof UpdateRequest.DeleteVectors(var ids, _, _, _) && ids != null) {
      return ids;
    }
    return request instanceof UpdateRequest.Upsert || request instanceof UpdateRequest.Delete
        ? List.of()
        : ids(request).orElse(List.of());
  }

  /** Returns true for an edit by id whose points need to exist in only one of several keys. */
  public static boolean editsSeveralKeys(UpdateRequest request) {
    var selector = request.shardKey();
    return selector != null
        && selector.keys().stream().distinct().count() > 1
        && !editedIds(request).isEmpty();
  }

  /** Returns true if the update changes points that it names only if they meet a condition. */
  public static boolean isCompareAndSet(UpdateRequest request) {
    var filter = request.filter();
    if (filter == null || !hasFilter(request)) {
      return request.hasCondition();
    }
    return namesPoints(filter) && !leaves(filter).allMatch(Condition.HasId.class::isInstance);
  }

  /** Ids that a filter only excludes do not name the points of an update. */
  private static boolean namesPoints(Filter filter) {
    return new Filter(filter.should(), filter.must(), null, filter.minShould())
        .conditions()
        .anyMatch(condition ->
            condition instanceof Condition.HasId
                || (condition instanceof Condition.Sub(var inner) && namesPoints(inner)));
  }

  private static Stream<Condition> leaves(Filter filter) {
    return filter
        .conditions()
        .flatMap(one -> one instanceof Condition.Sub(var inner) ? leaves(inner) : Stream.of(one));
  }

  /** Returns true if a filter selects the points, rather than being a condition on listed ones. */
  static boolean hasFilter(UpdateRequest request) {
    return request.filter() != null
        && !(request instanceof UpdateRequest.Upsert
            || request instanceof UpdateRequest.UpdateVectors);
  }

  /** Returns the hash ranges of the points that are in all slices. */
  public static Condition.HashIn ranges(List<RingSlice> scope) {
    return scope.stream()
        .map(slice -> HashRing.of(slice.ring()).owns(new ShardId(slice.shard())))
        .reduce(PointIdShardingHash::both)
        .orElseThrow();
  }

  static boolean contains(Condition.HashIn ranges, PointId id) {
    return PointIdShardingHash.isIn(PointIdShardingHash.of(id), ranges);
  }

  /** Returns the update for the points in the ranges alone. */
  public static UpdateRequest within(UpdateRequest request, Condition.HashIn ranges) {
    return narrow(request, Filter.must(ranges), id -> contains(ranges, id));
  }

  /** Returns the update for the points outside the ranges alone. */
  static UpdateRequest outside(UpdateRequest request, Condition.HashIn ranges) {
    return narrow(request, Filter.mustNot(ranges), id -> !contains(ranges, id));
  }

  /** Returns the update without these ids among those that it lists. */
  static UpdateRequest without(UpdateRequest request, Set<PointId> ids) {
    return ids.isEmpty() ? request : narrow(request, Filter.ALL, id -> !ids.contains(id));
  }

  private static UpdateRequest narrow(
      UpdateRequest request, Filter among, Predicate<PointId> kept) {
    UnaryOperator<PointSelector> narrow =
        selector ->
            switch (selector) {
              case PointSelector.Ids(var ids) ->
                  new PointSelector.Ids(ids.stream().filter(kept).toList());
              case PointSelector.Matching(var filter) ->
                  new PointSelector.Matching(filter.and(among));
            };
    return switch (request) {
      case UpdateRequest.Upsert(var points, var mode, var filter, var key) ->
          new UpdateRequest.Upsert(
              points.stream().filter(point -> kept.test(point.id())).toList(), mode, filter, key);
      case UpdateRequest.UpdateVectors(var points, var filter, var key) ->
          new UpdateRequest.UpdateVectors(
              points.stream().filter(point -> kept.test(point.id())).toList(), filter, key);
      case UpdateRequest.DeleteVectors(var ids, var filter, var names, var key) ->
          new UpdateRequest.DeleteVectors(
              ids == null ? null : ids.stream().filter(kept).toList(),
              filter == null ? null : filter.and(among),
              names,
              key);
      case UpdateRequest.Delete(var selector, var key) ->
          new UpdateRequest.Delete(narrow.apply(selector), key);
      case UpdateRequest.SetPayload(var payload, var selector, var path, var key) ->
          new UpdateRequest.SetPayload(payload, narrow.apply(selector), path, key);
      case UpdateRequest.OverwritePayload(var payload, var selector, var key) ->
          new UpdateRequest.OverwritePayload(payload, narrow.apply(selector), key);
      case UpdateRequest.DeletePayload(var keys, var selector, var key) ->
          new UpdateRequest.DeletePayload(keys, narrow.apply(selector), key);
      case UpdateRequest.ClearPayload(var selector, var key) ->
          new UpdateRequest.ClearPayload(narrow.apply(selector), key);
    };
  }
}
