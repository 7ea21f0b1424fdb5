package io.sampo.cluster.data.collection.routing;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.shard.ShardRead;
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
  public <A> ShardRead<A> restrictToOwned(ShardRead<A> read) {
    return own == null ? read : (ShardRead<A>) restrictToOwned(read, own);
  }

  private static ShardRead<?> restrictToOwned(ShardRead<?> read, Filter own) {
    return switch (read) {
      case ShardRead.Scroll(var from, var limit, var filter, var payload, var vectors) ->
          new ShardRead.Scroll(from, limit, filter.and(own), payload, vectors);
      case ShardRead.OrderedScrollRead(
              var order,
              var limit,
              var filter,
              var payload,
              var vectors) ->
          new ShardRead.OrderedScrollRead(order, limit, filter.and(own), payload, vectors);
      case ShardRead.Sample(var seed, var filter, var limit) ->
          new ShardRead.Sample(seed, filter.and(own), limit);
      case ShardRead.Count(var filter, var exact) -> new ShardRead.Count(filter.and(own), exact);
      case ShardRead.MatchingIds(var filter) -> new ShardRead.MatchingIds(filter.and(own));
      case ShardRead.Facet(var key, var filter, var limit) ->
          new ShardRead.Facet(key, filter.and(own), limit);
      case ShardRead.Search(var search, var payload, var vectors) ->
          new ShardRead.Search(search.among(own), payload, vectors);
      case ShardRead.ByExamples(var search) -> new ShardRead.ByExamples(search.among(own));
      case ShardRead.SearchText(var search) -> new ShardRead.SearchText(search.among(own));
      // Reads by id are already routed to the owning shard.
      case ShardRead.Retrieve _,
          ShardRead.EvaluateFormula _,
          ShardRead.LoadContent _,
          ShardRead.ReadPointStates _,
          ShardRead.ComputeDigest _ ->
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
