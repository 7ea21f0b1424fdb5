package io.sampo.cluster.data.collection.read;

import io.sampo.cluster.data.collection.routing.CollectionRoutes;
import io.sampo.cluster.data.collection.routing.RoutingTable;
import io.sampo.cluster.data.collection.routing.ShardReadTarget;
import io.sampo.cluster.data.query.PointIdToVectorRewriter;
import io.sampo.cluster.data.query.PointIdToVectorRewriter.LookupTarget;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.QueryRequest;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Resolves the point ids that a query uses as input to their stored vectors. */
final class InputVectorResolver {
  private final RoutingTable routes;
  private final CollectionRoutes queried;
  private final Deadline deadline;

  /** Creates a resolver for one query on the collection {@code queried}. */
  InputVectorResolver(RoutingTable routes, CollectionRoutes queried, Deadline deadline) {
    this.routes = routes;
    this.queried = queried;
    this.deadline = deadline;
  }

  /** Replaces the query's point ids with their vectors. Fails if a point or vector is missing. */
  CompletionStage<QueryRequest> resolve(
      QueryRequest request, Map<LookupTarget, Set<PointId>> points) {
    if (points.isEmpty()) {
      return CompletableFuture.completedFuture(request);
    }
    var lookups = new LinkedHashMap<LookupTarget, CompletableFuture<Map<PointId, VectorValue>>>();
    points.forEach(
        (place, ids) -> lookups.put(place, vectors(request, place, ids).toCompletableFuture()));
    return CompletableFuture.allOf(lookups.values().toArray(CompletableFuture[]::new))
        .thenApply(
            _ -> {
              var found = new HashMap<LookupTarget, Map<PointId, VectorValue>>();
              lookups.forEach((place, vectors) -> found.put(place, vectors.join()));
              return PointIdToVectorRewriter.resolved(request, found);
            });
  }

  /** Returns true if the input vectors are looked up in the queried collection itself. */
  boolean isOwn(LookupTarget place) {
    return holder(place).entry().name().equals(queried.entry().name());
  }

  private CompletionStage<Map<PointId, VectorValue>> vectors(
      QueryRequest request, LookupTarget place, Set<PointId> ids) {
    var holder = holder(place);
    var selected = new VectorSelector.Named(List.of(place.vector()));
    var params = holder.entry().config().params();
    var lookup = place.lookup();
    RequestVectorValidator.selected(params, selected);
    var holders = holder.holders(lookup == null ? request.shardKey() : lookup.shardKey(), ids);
    return ScatterGather.over(holders.keySet(), ReadOptions.DEFAULT)
        .ask(
            source ->
                new ShardReadRequest.Retrieve(
                    holders.getOrDefault(source.shard(), List.of()),
                    PayloadSelector.NONE,
                    selected),
            ShardReadTarget::keyed,
            deadline)
        .thenApply(shards -> vectors(shards, place, ids));
  }

  private static Map<PointId, VectorValue> vectors(
      List<List<PointRecord>> shards, LookupTarget place, Set<PointId> ids) {
    var points = new HashMap<PointId, PointRecord>();
    shards.forEach(found -> found.forEach(point -> points.putIfAbsent(point.id(), point)));
    var vectors = new HashMap<PointId, VectorValue>();
    for (var id : ids) {
      var point = points.get(id);
      if (point == null) {
        throw new PointNotFoundException(id);
      }
      var vector = Objects.requireNonNullElse(point.vectors(), Map.<String, VectorValue>of());
      if (!vector.containsKey(place.vector())) {
        throw missingVector(place);
      }
      vectors.put(id, vector.get(place.vector()));
    }
    return vectors;
  }

  private static RejectedException missingVector(LookupTarget place) {
    return new RejectedException(
        new Rejection.NotFound("Vector with name \"" + place.vector() + "\" for point not found"));
  }

  private CollectionRoutes holder(LookupTarget place) {
    var lookup = place.lookup();
    return lookup == null ? queried : lookedUp(routes, lookup.collection());
  }

  /** Returns the routes of a collection named in {@code lookup_from} or {@code with_lookup}. */
  static CollectionRoutes lookedUp(RoutingTable routes, String collection) {
    try {
      return routes.of(collection);
    } catch (RejectedException e) {
      throw e.rejection() instanceof Rejection.NotFound
          ? new RejectedException(new Rejection.NotFound("Collection " + collection + " not found"))
          : e;
    }
  }
}
