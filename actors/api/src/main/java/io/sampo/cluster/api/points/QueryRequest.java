package io.sampo.cluster.api.points;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.VectorSelector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request to the universal query API. Without a query or prefetch it scrolls by id. */
public record QueryRequest(
    List<Prefetch> prefetch,
    @Nullable Query query,
    String using,
    @Nullable Filter filter,
    SearchParams params,
    @Nullable Float scoreThreshold,
    int limit,
    int offset,
    PayloadSelector payload,
    VectorSelector vectors,
    @Nullable LookupLocation lookupFrom,
    @Nullable ShardKeySelector shardKey,
    boolean withPrefetchScores)
    implements PointRead.Search<List<ScoredPoint>> {

  public QueryRequest limitedTo(int other) {
    var root =
        new Prefetch(prefetch, query, using, filter, params, scoreThreshold, other, lookupFrom);
    return with(root, shardKey);
  }

  /** Returns the outermost stage, so that one recursion can visit it and all prefetches. */
  public Prefetch root() {
    return new Prefetch(prefetch, query, using, filter, params, scoreThreshold, limit, lookupFrom);
  }

  /** Replaces the query of each stage. A stage's prefetches are visited before it. */
  public QueryRequest mapStages(Function<Prefetch, @Nullable Query> change) {
    return with(root().mapStages(change), shardKey);
  }

  /** Returns a copy with other stages, and for other shard keys. */
  QueryRequest with(Prefetch root, @Nullable ShardKeySelector keys) {
    return new QueryRequest(
        root.prefetch(),
        root.query(),
        root.using(),
        root.filter(),
        root.params(),
        root.scoreThreshold(),
        root.limit(),
        offset,
        payload,
        vectors,
        root.lookupFrom(),
        keys,
        withPrefetchScores);
  }

  @Override
  public List<QueryRequest> queries() {
    return List.of(this);
  }

  @Override
  public QueryRequest withQueries(List<QueryRequest> queries) {
    return queries.getFirst();
  }

  /**
   * Returns every collection that a {@code lookup_from} of the query or its prefetches names, even
   * if no point is looked up there.
   */
  public Set<String> lookups() {
    var collections = new LinkedHashSet<String>();
    addLookups(root(), collections);
    return collections;
  }

  private static void addLookups(Prefetch stage, Set<String> collections) {
    if (stage.lookupFrom() != null) {
      collections.add(stage.lookupFrom().collection());
    }
    stage.prefetch().forEach(inner -> addLookups(inner, collections));
  }

  /** A sub-query whose results are the candidates of the enclosing query. */
  public record Prefetch(
      List<Prefetch> prefetch,
      @Nullable Query query,
      String using,
      @Nullable Filter filter,
      SearchParams params,
      @Nullable Float scoreThreshold,
      int limit,
      @Nullable LookupLocation lookupFrom) {
    private Prefetch mapStages(Function<Prefetch, @Nullable Query> change) {
      var inner = prefetch.stream().map(stage -> stage.mapStages(change)).toList();
      return new Prefetch(
          inner, change.apply(this), using, filter, params, scoreThreshold, limit, lookupFrom);
    }
  }

  /** The collection in which point ids used as query inputs are resolved to vectors. */
  public record LookupLocation(
      String collection, @Nullable String vector, @Nullable ShardKeySelector shardKey) {}
}
