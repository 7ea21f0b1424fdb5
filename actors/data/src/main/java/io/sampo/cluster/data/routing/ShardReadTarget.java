package io.sampo.cluster.data.routing;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A shard targeted by a read. Replicas do not know their shard key, so it is attached to their
 * results here.
 *
 * @param key {@code null} with automatic sharding
 * @param own a filter for the points that the shard owns; {@code null} if it stores no others
 */
public record ShardReadTarget(
    @Nullable ShardKey key, ShardId shard, ShardRouter router, @Nullable Filter own) {
  /** Restricts a read to the points that this shard owns. */
  @SuppressWarnings("unchecked") // each case returns the same request type
  public <A> ShardReadRequest<A> restrictToOwned(ShardReadRequest<A> read) {
    return own == null ? read : (ShardReadRequest<A>) restrictToOwned(read, own);
  }

  private static ShardReadRequest<?> restrictToOwned(ShardReadRequest<?> read, Filter own) {
    return switch (read) {
      case ShardReadRequest.Scroll(var from, var limit, var filter, var payload, var vectors) ->
          new ShardReadRequest.Scroll(from, limit, filter.and(own), payload, vectors);
      case ShardReadRequest.OrderedScrollRead(
              var order,
              var limit,
              var filter,
              var payload,
              var vectors) ->
          new ShardReadRequest.OrderedScrollRead(order, limit, filter.and(own), payload, vectors);
      case ShardReadRequest.Sample(var seed, var filter, var limit, var mayDraw) ->
          new ShardReadRequest.Sample(seed, filter.and(own), limit, mayDraw);
      case ShardReadRequest.Count(var filter, var exact) ->
          new ShardReadRequest.Count(filter.and(own), exact);
      case ShardReadRequest.MatchingIds(var filter) ->
          new ShardReadRequest.MatchingIds(filter.and(own));
      case ShardReadRequest.Facet(var key, var filter, var limit, var page) ->
          new ShardReadRequest.Facet(key, filter.and(own), limit, page);
      case ShardReadRequest.Search(var search, var payload, var vectors) ->
          new ShardReadRequest.Search(search.among(own), payload, vectors);
      case ShardReadRequest.ByExamples(var search) ->
          new ShardReadRequest.ByExamples(search.among(own));
      case ShardReadRequest.SearchText(var search) ->
          new ShardReadRequest.SearchText(search.among(own));
      // Reads by id are already routed to the owning shard.
      case ShardReadRequest.Retrieve _,
          ShardReadRequest.EvaluateFormula _,
          ShardReadRequest.LoadContent _,
          ShardReadRequest.ReadPointStates _,
          ShardReadRequest.ComputeDigest _ ->
          read;
    };
  }

  public List<PointRecord> keyed(List<PointRecord> points) {
    return key == null ? points : points.stream().map(point -> point.of(key)).toList();
  }

  public List<ScoredPoint> keyedHits(List<ScoredPoint> hits) {
    return key == null ? hits : hits.stream().map(hit -> hit.of(key)).toList();
  }
}
