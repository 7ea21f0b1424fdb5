package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Restricts requests to the shard keys of a token. Each method returns a copy in which every shard
 * key selector is explicit, or throws a {@link RejectedException} if one names another key. The
 * error does not depend on whether that key exists.
 *
 * @param activeKeys returns those of the given keys that serve reads in a collection
 */
record TenantScope(Rights rights, BiFunction<String, Set<ShardKey>, List<ShardKey>> activeKeys) {
  @SuppressWarnings("unchecked") // each case returns the type that it has matched
  <R> PointRead<R> restrictRead(String collection, PointRead<R> request) {
    PointRead<?> own =
        switch (request) {
          case PointRead.Retrieve(var ids, var payload, var vectors, var key) ->
              new PointRead.Retrieve(ids, payload, vectors, read(collection, key));
          case PointRead.Scroll scroll -> restrict(collection, scroll);
          case PointRead.Count(var filter, var exact, var key) ->
              new PointRead.Count(filter, exact, read(collection, key));
          case FacetRequest(var field, var limit, var filter, var key) ->
              new FacetRequest(field, limit, filter, read(collection, key));
          case MatrixRequest(var sample, var limit, var filter, var using, var key) ->
              new MatrixRequest(sample, limit, filter, using, read(collection, key));
          case PointRead.Search<R> search ->
              search.withQueries(
                  search.queries().stream().map(query -> restrict(collection, query)).toList());
        };
    return (PointRead<R>) own;
  }

  private PointRead.Scroll restrict(String collection, PointRead.Scroll request) {
    return new PointRead.Scroll(
        request.offset(),
        request.givenLimit(),
        request.filter(),
        request.payload(),
        request.vectors(),
        request.orderBy(),
        read(collection, request.shardKey()));
  }

  /** Input points without a {@code lookup_from} are looked up under the query's own selector. */
  private QueryRequest restrict(String collection, QueryRequest request) {
    return request.with(restrict(request.root()), read(collection, request.shardKey()));
  }

  private Prefetch restrict(Prefetch stage) {
    return new Prefetch(
        stage.prefetch().stream().map(this::restrict).toList(),
        stage.query(),
        stage.using(),
        stage.filter(),
        stage.params(),
        stage.scoreThreshold(),
        stage.limit(),
        restrict(stage.lookupFrom()));
  }

  private @Nullable LookupLocation restrict(@Nullable LookupLocation lookup) {
    return lookup == null
        ? null
        : new LookupLocation(
            lookup.collection(), lookup.vector(), read(lookup.collection(), lookup.shardKey()));
  }

  UpdateRequest restrict(String collection, UpdateRequest request) {
    var key = write(collection, request.shardKey());
    return switch (request) {
      case UpdateRequest.Upsert(var points, var mode, var filter, _) ->
          new UpdateRequest.Upsert(points, mode, filter, key);
      case UpdateRequest.Delete(var points, _) -> new UpdateRequest.Delete(points, key);
      case UpdateRequest.UpdateVectors(var points, var filter, _) ->
          new UpdateRequest.UpdateVectors(points, filter, key);
      case UpdateRequest.DeleteVectors(var ids, var filter, var names, _) ->
          new UpdateRequest.DeleteVectors(ids, filter, names, key);
      case UpdateRequest.SetPayload(var payload, var points, var path, _) ->
          new UpdateRequest.SetPayload(payload, points, path, key);
      case UpdateRequest.OverwritePayload(var payload, var points, _) ->
          new UpdateRequest.OverwritePayload(payload, points, key);
      case UpdateRequest.DeletePayload(var paths, var points, _) ->
          new UpdateRequest.DeletePayload(paths, points, key);
      case UpdateRequest.ClearPayload(var points, _) -> new UpdateRequest.ClearPayload(points, key);
    };
  }

  /**
   * A read without a selector covers the token's keys that serve reads. If there are none, it names
   * them all, so that the client gets the reason instead of an empty result.
   */
  private @Nullable ShardKeySelector read(String collection, @Nullable ShardKeySelector given) {
    var own = rights.shardKeys(collection).orElse(null);
    if (own == null) {
      return given;
    }
    if (given != null) {
      return check(collection, given, own);
    }
    var active = own.size() == 1 ? List.<ShardKey>of() : activeKeys.apply(collection, own);
    return new ShardKeySelector(active.isEmpty() ? List.copyOf(own) : active, null);
  }

  /** A write without a selector goes to the token's only key. */
  private @Nullable ShardKeySelector write(String collection, @Nullable ShardKeySelector given) {
    var own = rights.shardKeys(collection).orElse(null);
    if (own == null) {
      return given;
    }
    if (given != null) {
      return check(collection, given, own);
    }
    if (own.size() > 1) {
      throw RejectedException.badInput(
          "Shard key not specified: the token has several, so a write must set `shard_key`");
    }
    return new ShardKeySelector(List.copyOf(own), null);
  }

  private static ShardKeySelector check(
      String collection, ShardKeySelector given, Set<ShardKey> own) {
    given.keys().forEach(key -> require(collection, key, own));
    if (given.fallback() != null) {
      require(collection, given.fallback(), own);
    }
    return given;
  }

  private static void require(String collection, ShardKey key, Set<ShardKey> own) {
    if (!own.contains(key)) {
      throw RejectedException.forbidden(
          "Access to shard key %s of collection %s is required".formatted(key.shown(), collection));
    }
  }
}
