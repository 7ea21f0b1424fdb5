package io.sampo.cluster.data.query;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardRecommendRequest;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardTextSearchRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of a query stage that each shard executes on its own points. */
public sealed interface ShardQuery {
  Filter filter();

  /** Returns true if the query scores points, and false if it only lists them. */
  default boolean isScored() {
    return switch (this) {
      case Nearest _, Scored _ -> true;
      case ById _, Ordered _, Sampled _ -> false;
    };
  }

  /** Returns the name of this kind of query in a profile. */
  default String label() {
    return switch (this) {
      case Nearest _ -> "nearest";
      case ByExamples _ -> "examples";
      case Ranked _ -> "text";
      case ById _ -> "scroll";
      case Ordered _ -> "order_by";
      case Sampled _ -> "sample";
    };
  }

  /** Lists points in id order, without scores. */
  record ById(Filter filter) implements ShardQuery {}

  /**
   * Lists points ordered by a payload field. A point with several values in the field appears once
   * for each value.
   */
  record Ordered(OrderBy order, Filter filter) implements ShardQuery {}

  /** Samples random points, reproducibly for a given seed. */
  record Sampled(long seed, Filter filter) implements ShardQuery {}

  /** A query in which higher scores are always better, regardless of the distance metric. */
  sealed interface Scored extends ShardQuery {
    ShardReadRequest<List<ScoredPoint>> read(Filter filter, int limit);
  }

  /**
   * A recommend, discover, context or feedback search. The result limit is supplied later, when the
   * shard request is built.
   */
  record ByExamples(ShardRecommendRequest search) implements Scored {
    @Override
    public Filter filter() {
      return search.filter();
    }

    @Override
    public ShardReadRequest.ByExamples read(Filter filter, int limit) {
      return new ShardReadRequest.ByExamples(
          new ShardRecommendRequest(
              search.using(),
              search.examples(),
              filter,
              search.params(),
              search.scoreThreshold(),
              limit));
    }
  }

  /**
   * A full-text search ranked by BM25. The result limit is supplied later, when the shard request
   * is built.
   */
  record Ranked(ShardTextSearchRequest search) implements Scored {
    @Override
    public Filter filter() {
      return search.filter();
    }

    @Override
    public ShardReadRequest.SearchText read(Filter filter, int limit) {
      return new ShardReadRequest.SearchText(
          new ShardTextSearchRequest(
              search.field(),
              search.text(),
              search.k(),
              search.b(),
              filter,
              search.corpus(),
              search.scoreThreshold(),
              limit));
    }
  }

  /**
   * A nearest-neighbor search. The result limit is supplied later, when the shard request is built.
   */
  record Nearest(ShardVectorSearchRequest search, boolean largerIsBetter) implements ShardQuery {
    @Override
    public Filter filter() {
      return search.filter();
    }

    /** Returns the search of one shard. {@code share} is {@code null} if it is the only one. */
    public ShardVectorSearchRequest forShard(Filter filter, int limit, @Nullable ShardShare share) {
      var params = search.params();
      var ef = params.hnswEf();
      // A client's beam is never narrower than its own limit, whatever the limit of the shard.
      if (share != null && ef != null && ef < share.mergedLimit()) {
        params = params.withHnswEf(share.mergedLimit());
      }
      return new ShardVectorSearchRequest(
          search.using(), search.query(), filter, params, search.scoreThreshold(), limit, share);
    }
  }
}
