package io.sampo.cluster.data.routing.write;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteEffect;
import io.sampo.storage.engine.NestedPayloadEditResolver;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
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
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates an update request into the input for one shard's replica. If the operation depends on
 * stored data (a filter, an upsert mode or a nested payload path), the replica resolves it later.
 */
final class ReplicaWriteRequestFactory {
  /** Timeout for resolving a filter on a shard. Slower updates are rejected, not partly applied. */
  private static final Duration RESOLVE_LIMIT = Duration.ofSeconds(60);

  private ReplicaWriteRequestFactory() {}

  /** Returns true if the operation for a request depends on the stored points. */
  static boolean readsPoints(UpdateRequest request) {
    return request.hasCondition() || editsNestedKeys(request);
  }

  private static boolean editsNestedKeys(UpdateRequest request) {
    return (request instanceof UpdateRequest.SetPayload set && set.key() != null)
        || (request instanceof UpdateRequest.DeletePayload delete
            && NestedPayloadEditResolver.isNested(delete.keys()));
  }

  /**
   * Converts a request, already restricted to one shard's points, to the input for its replica.
   *
   * @param findsMissing whether to look for missing points before the operation is logged, so that
   *     its receipt holds the whole result
   * @param hideExpired removes the points that have expired from a view
   */
  static ReplicaWriteRequest of(
      UpdateRequest request, boolean findsMissing, UnaryOperator<LocalShardReader> hideExpired) {
    var edited =
        findsMissing || UpdateSelections.editsSeveralKeys(request)
            ? UpdateSelections.editedIds(request)
            : List.<PointId>of();
    if (!readsPoints(request) && edited.isEmpty()) {
      return new ReplicaWriteRequest.Resolved(
          operation(request, UpdateSelections.ids(request).orElseThrow()));
    }
    return new ReplicaWriteRequest.Conditional(
        (stored, memory) -> resolve(request, edited, stored, hideExpired.apply(stored), memory),
        bound(request),
        request);
  }

  /**
   * Returns the operation on all points that a request lists, unless its content must be resolved.
   */
  private static @Nullable UpdateOperation bound(UpdateRequest request) {
    return editsNestedKeys(request)
        ? null
        : UpdateSelections.ids(request).map(ids -> operation(request, ids)).orElse(null);
  }

  /**
   * Like {@link #of}, for a part of a request that is known only after all earlier updates are
   * applied.
   */
  static ReplicaWriteRequest deferred(
      UpdateRequest request,
      Supplier<UpdateRequest> part,
      boolean findsMissing,
      UnaryOperator<LocalShardReader> hideExpired) {
    return new ReplicaWriteRequest.Conditional(
        (view, memory) -> {
          var draft = of(part.get(), findsMissing, hideExpired);
          return draft instanceof ReplicaWriteRequest.Conditional(var resolve, _, _)
              ? resolve.apply(view, memory)
              : (ReplicaWriteRequest.Resolved) draft;
        },
        null,
        request);
  }

  /** Returns the operation on these points, for a request whose content needs no resolving. */
  private static UpdateOperation operation(UpdateRequest request, List<PointId> ids) {
    return switch (request) {
      case UpdateRequest.Upsert upsert -> new UpdateOperation.Upsert(upsert.points());
      case UpdateRequest.UpdateVectors update -> new UpdateOperation.UpdateVectors(update.points());
      case UpdateRequest.Delete _ -> new UpdateOperation.DeletePoints(ids);
      case UpdateRequest.DeleteVectors delete ->
          new UpdateOperation.DeleteVectors(ids, delete.names());
      case UpdateRequest.SetPayload set -> new UpdateOperation.SetPayload(ids, set.payload(), null);
      case UpdateRequest.OverwritePayload overwrite ->
          new UpdateOperation.OverwritePayload(ids, overwrite.payload());
      case UpdateRequest.DeletePayload delete ->
          new UpdateOperation.DeletePayload(ids, delete.keys());
      case UpdateRequest.ClearPayload _ -> new UpdateOperation.ClearPayload(ids);
    };
  }

  private static ReplicaWriteRequest.Resolved resolve(
      UpdateRequest request,
      List<PointId> edited,
      LocalShardReader stored,
      LocalShardReader view,
      Reservation memory) {
    var existing = edited.isEmpty() ? Set.<PointId>of() : existing(view, edited);
    var absent = edited.stream().filter(id -> !existing.contains(id)).toList();
    // Another shard key may have the point, so the peer that split the request reports it.
    boolean skipsAbsent = UpdateSelections.editsSeveralKeys(request);
    var missing = absent.isEmpty() || skipsAbsent ? null : absent.getFirst();
    // An expired point is still stored, and an edit of its payload could revive it.
    var skipped = absent.isEmpty() || skipsAbsent ? Set.copyOf(absent) : existing(stored, absent);
    var selection = select(UpdateSelections.without(request, skipped), stored, view, memory);
    var changed = selection.changed();
    return new ReplicaWriteRequest.Resolved(
        selection.operation(),
        request.hasCondition()
            ? new WriteEffect(
                (long) changed.size(),
                changed.isEmpty() ? null : changed.iterator().next(),
                missing)
            : new WriteEffect(null, null, missing));
  }

  /** An operation, and the distinct points that have met the request's condition. */
  private record Selection(UpdateOperation operation, Collection<PointId> changed) {}

  private static Selection select(
      UpdateRequest request, LocalShardReader stored, LocalShardReader view, Reservation memory) {
    return switch (request) {
      case UpdateRequest.Upsert(var points, var mode, var filter, _) ->
          upsert(view, points, mode, filter);
      case UpdateRequest.UpdateVectors(var points, var filter, _) ->
          updateVectors(view, points, filter);
      case UpdateRequest.DeleteVectors(var ids, var filter, var names, _) ->
          deleteVectors(stored, view, ids == null ? List.of() : ids, filter, names, memory);
      case UpdateRequest.SetPayload(var payload, var points, var key, _) -> {
        var ids = ids(view, points, memory);
        yield new Selection(
            key == null
                ? operation(request, ids)
                : NestedPayloadEditResolver.set(view, ids, payload, key, memory),
            ids);
      }
      case UpdateRequest.OverwritePayload(_, var points, _) -> {
        var ids = ids(view, points, memory);
        yield new Selection(operation(request, ids), ids);
      }
      case UpdateRequest.Delete(var points, _) -> removal(request, points, stored, view, memory);
      case UpdateRequest.DeletePayload(_, var points, _) ->
          removal(request, points, stored, view, memory);
      case UpdateRequest.ClearPayload(var points, _) ->
          removal(request, points, stored, view, memory);
    };
  }

  /** Selects the deletion of points, or of some or all of their payload. */
  private static Selection removal(
      UpdateRequest request,
      PointSelector points,
      LocalShardReader stored,
      LocalShardReader view,
      Reservation memory) {
    var visible = ids(view, points, memory);
    var all = withExpired(stored, view, points, visible, memory);
    var field =
        view.expiryField().filter(path -> all.size() > visible.size() && mayRemove(request, path));
    if (field.isPresent()) {
      UnaryOperator<Payload> edit =
          request instanceof UpdateRequest.DeletePayload delete
              ? old -> PayloadEditor.delete(old, delete.keys())
              : _ -> Payload.EMPTY;
      return new Selection(
          NestedPayloadEditResolver.keepExpired(stored, all, visible, field.get(), edit, memory),
          visible);
    }
    return new Selection(
        request instanceof UpdateRequest.DeletePayload(var keys, _, _)
                && NestedPayloadEditResolver.isNested(keys)
            ? NestedPayloadEditResolver.delete(stored, all, keys, memory)
            : operation(request, all),
        visible);
  }

  private static boolean mayRemove(UpdateRequest request, JsonPath field) {
    return request instanceof UpdateRequest.ClearPayload
        || (request instanceof UpdateRequest.DeletePayload delete
            && delete.keys().stream().anyMatch(key -> key.root().equals(field.root())));
  }

  /**
   * Adds the expired points that a filter matches to the visible ones. A deletion must reach them,
   * or a longer expiry would bring the data back.
   */
  private static List<PointId> withExpired(
      LocalShardReader stored,
      LocalShardReader view,
      PointSelector points,
      List<PointId> visible,
      Reservation memory) {
    return view.expiryField().isEmpty() ? visible : ids(stored, points, memory);
  }

  private static List<PointId> ids(
      LocalShardReader view, PointSelector points, Reservation memory) {
    return switch (points) {
      case PointSelector.Ids(var ids) -> ids;
      case PointSelector.Matching(var filter) ->
          view.readSync(new ShardReadRequest.MatchingIds(filter), deadline().reserving(memory));
    };
  }

  private static Selection upsert(
      LocalShardReader view,
      List<Point> points,
      UpdateRequest.UpdateMode mode,
      @Nullable Filter filter) {
    var ids = points.stream().map(Point::id).toList();
    var existing = existing(view, ids);
    var matching = filter == null ? existing : matching(view, existing, filter);
    var taken =
        points.stream()
            .filter(point ->
                switch (mode) {
                  case UPSERT -> !existing.contains(point.id()) || matching.contains(point.id());
                  case INSERT_ONLY -> !existing.contains(point.id());
                  case UPDATE_ONLY -> matching.contains(point.id());
                })
            .toList();
    return new Selection(
        new UpdateOperation.Upsert(taken), taken.stream().map(Point::id).distinct().toList());
  }

  /**
   * Builds a vector update for the points that match the filter. Ids of nonexistent points are kept
   * in the operation, so that applying it reports them as not found.
   */
  private static Selection updateVectors(
      LocalShardReader view, List<PointVectors> points, @Nullable Filter filter) {
    if (filter == null) {
      return new Selection(new UpdateOperation.UpdateVectors(points), List.of());
    }
    var existing = existing(view, points.stream().map(PointVectors::id).toList());
    var matching = matching(view, existing, filter);
    var taken =
        points.stream()
            .filter(point -> !existing.contains(point.id()) || matching.contains(point.id()))
            .toList();
    return new Selection(new UpdateOperation.UpdateVectors(taken), matching);
  }

  private static Selection deleteVectors(
      LocalShardReader stored,
      LocalShardReader view,
      List<PointId> ids,
      @Nullable Filter filter,
      List<String> names,
      Reservation memory) {
    var matching =
        filter == null ? List.<PointId>of() : ids(view, new PointSelector.Matching(filter), memory);
    var reached =
        filter == null
            ? matching
            : withExpired(stored, view, new PointSelector.Matching(filter), matching, memory);
    var all = Stream.concat(reached.stream(), ids.stream()).toList();
    var operation = new UpdateOperation.DeleteVectors(all, names);
    if (filter == null || ids.isEmpty()) {
      return new Selection(operation, matching);
    }
    var changed = existing(view, ids);
    changed.addAll(matching);
    return new Selection(operation, changed);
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
