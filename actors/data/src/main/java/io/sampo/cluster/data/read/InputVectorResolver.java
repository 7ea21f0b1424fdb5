package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.data.query.QueryInputs;
import io.sampo.cluster.data.query.QueryInputs.LookupTarget;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resolves the point ids that a query uses as input to their stored vectors.
 *
 * @param queried the collection of the one query that this resolver serves
 */
record InputVectorResolver(RoutingTable routes, CollectionRouting queried, Deadline deadline) {

  /**
   * A query whose inputs are all vectors.
   *
   * @param own the points of the queried collection that they were taken from
   */
  record Resolved(QueryRequest request, Set<PointAddress> own) {}

  /** Replaces the query's point ids with their vectors. Fails if a point or vector is missing. */
  CompletionStage<Resolved> resolve(QueryRequest request) {
    var points = QueryInputs.lookups(request);
    if (points.isEmpty()) {
      return CompletableFuture.completedFuture(new Resolved(request, Set.of()));
    }
    var found = new ConcurrentHashMap<LookupTarget, Map<PointId, VectorValue>>();
    Set<PointAddress> own = ConcurrentHashMap.newKeySet();
    var lookups = new ArrayList<CompletionStage<Void>>();
    points.forEach((place, ids) -> {
      var holder = holder(place);
      lookups.add(
          vectors(holder, request, place, ids)
              .thenAccept(vectors -> {
                var byId = found.computeIfAbsent(place, _ -> new HashMap<>());
                vectors.forEach((point, vector) -> byId.put(point.id(), vector));
                if (holder.entry().uuid().equals(queried.entry().uuid())) {
                  own.addAll(vectors.keySet());
                }
              }));
    });
    return Futures.all(lookups)
        .thenApply(_ -> new Resolved(QueryInputs.resolved(request, found), own));
  }

  private CompletionStage<Map<PointAddress, VectorValue>> vectors(
      CollectionRouting holder, QueryRequest request, LookupTarget place, Set<PointId> ids) {
    var selected = new VectorSelector.Named(List.of(place.vector()));
    var params = holder.entry().config().params();
    var lookup = place.lookup();
    var holders = holder.holders(lookup == null ? request.shardKey() : lookup.shardKey(), ids);
    var loaded =
        RequestVectorValidator.exists(params, place.vector()) ? selected : VectorSelector.NONE;
    return ScatterGather.over(holders.keySet(), ReadOptions.DEFAULT)
        .ask(
            source ->
                new ShardReadRequest.Retrieve(
                    holders.getOrDefault(source.shard(), List.of()), PayloadSelector.NONE, loaded),
            ShardReadTarget::keyed,
            deadline)
        .thenApply(shards -> {
          // As in Qdrant, an unknown vector name is an error only once a point is found.
          if (shards.stream().anyMatch(found -> !found.isEmpty())) {
            RequestVectorValidator.selected(params, selected);
          }
          return vectors(shards, place, ids);
        });
  }

  /** Takes each id's vector from the first shard key whose point has it. */
  private static Map<PointAddress, VectorValue> vectors(
      List<List<PointRecord>> shards, LookupTarget place, Set<PointId> ids) {
    var existing = new HashSet<PointId>();
    var taken = new HashSet<PointId>();
    var vectors = new HashMap<PointAddress, VectorValue>();
    for (var found : shards) {
      for (var point : found) {
        existing.add(point.id());
        var vector = point.vectors() == null ? null : point.vectors().get(place.vector());
        if (vector != null && taken.add(point.id())) {
          vectors.put(PointAddress.of(point), vector);
        }
      }
    }
    for (var id : ids) {
      if (!taken.contains(id)) {
        throw existing.contains(id) ? missingVector(place) : new PointNotFoundException(id);
      }
    }
    return vectors;
  }

  private static RejectedException missingVector(LookupTarget place) {
    return RejectedException.notFound(
        "Vector with name \"" + place.vector() + "\" for point not found");
  }

  private CollectionRouting holder(LookupTarget place) {
    var lookup = place.lookup();
    return lookup == null ? queried : lookedUp(routes, lookup.collection());
  }

  /** Returns the routes of a collection named in {@code lookup_from} or {@code with_lookup}. */
  static CollectionRouting lookedUp(RoutingTable routes, String collection) {
    try {
      return routes.of(collection);
    } catch (RejectedException e) {
      throw e.rejection() instanceof Rejection.NotFound
          ? RejectedException.notFound("Collection " + collection + " not found")
          : e;
    }
  }
}
