package io.sampo.cluster.data.query;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.SearchByExampleVectors;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.TextSearch;
import io.sampo.storage.shard.VectorSearch;
import java.util.List;

/** The part of a query stage that each shard executes on its own points. */
public sealed interface ShardQuery {
  /** Returns the filter that restricts the search. */
  Filter filter();

  /** Returns false if the query only lists points. */
  default boolean isScored() {
    return switch (this) {
      case Nearest _, Scored _ -> true;
      case ById _, Ordered _, Sampled _ -> false;
    };
  }

  /** Lists points in id order, without scores. */
  record ById(Filter filter) implements ShardQuery {}

  /** Lists points ordered by a payload field, once per value. */
  record Ordered(OrderBy order, Filter filter) implements ShardQuery {}

  /** Samples random points, reproducibly for a given seed. */
  record Sampled(long seed, Filter filter) implements ShardQuery {}

  /** A query in which higher scores are always better, regardless of the distance metric. */
  sealed interface Scored extends ShardQuery {
    /** Builds the read request for one shard. */
    ShardRead<List<ScoredPoint>> read(Filter filter, int limit);
  }

  /** A recommend, discover, context or feedback search; the caller sets the limit per read. */
  record ByExamples(SearchByExampleVectors search) implements Scored {
    @Override
    public Filter filter() {
      return search.filter();
    }

    @Override
    public ShardRead.ByExamples read(Filter filter, int limit) {
      return new ShardRead.ByExamples(
          new SearchByExampleVectors(
              search.using(),
              search.examples(),
              filter,
              search.params(),
              search.scoreThreshold(),
              limit));
    }
  }

  /** A full-text search ranked by BM25; the caller sets the limit per read. */
  record Ranked(TextSearch search) implements Scored {
    @Override
    public Filter filter() {
      return search.filter();
    }

    @Override
    public ShardRead.SearchText read(Filter filter, int limit) {
      return new ShardRead.SearchText(
          new TextSearch(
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

  /** A nearest-neighbor search; the caller sets the limit per read. */
  record Nearest(VectorSearch search, boolean largerIsBetter) implements ShardQuery {
    @Override
    public Filter filter() {
      return search.filter();
    }

    /** Builds the read request for one shard. */
    public ShardRead.Search read(
        Filter filter, int limit, PayloadSelector payload, VectorSelector vectors) {
      var asked =
          new VectorSearch(
              search.using(),
              search.query(),
              filter,
              search.params(),
              search.scoreThreshold(),
              limit);
      return new ShardRead.Search(asked, payload, vectors);
    }

    /** Merges the shards' hits into the overall top {@code limit}. */
    public List<ScoredPoint> merge(List<List<ScoredPoint>> shards, int limit) {
      return ShardResultMerger.best(shards, largerIsBetter, limit);
    }
  }
}
