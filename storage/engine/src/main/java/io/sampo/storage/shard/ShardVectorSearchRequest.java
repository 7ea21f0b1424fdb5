package io.sampo.storage.shard;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.VectorValue;
import org.jspecify.annotations.Nullable;

/**
 * A shard-level nearest-neighbor search.
 *
 * @param using the vector name
 * @param query the client's vector, not yet normalized
 * @param scoreThreshold hits must have a strictly better client-facing score
 * @param share {@code null} if no other shard is searched
 */
public record ShardVectorSearchRequest(
    String using,
    VectorValue query,
    Filter filter,
    SearchParams params,
    @Nullable Float scoreThreshold,
    int limit,
    @Nullable ShardShare share) {
  public ShardVectorSearchRequest(
      String using,
      VectorValue query,
      Filter filter,
      SearchParams params,
      @Nullable Float scoreThreshold,
      int limit) {
    this(using, query, filter, params, scoreThreshold, limit, null);
  }

  /** Returns the number of hits that are kept of all shards together. */
  public int mergedLimit() {
    return share == null ? limit : share.mergedLimit();
  }

  /** Returns the part of the searched points that this shard is expected to have. */
  public double fraction() {
    return share == null ? 1 : share.fraction();
  }

  public ShardVectorSearchRequest withShare(@Nullable ShardShare other) {
    return new ShardVectorSearchRequest(using, query, filter, params, scoreThreshold, limit, other);
  }

  /** Returns this search restricted by an additional filter. */
  public ShardVectorSearchRequest among(Filter others) {
    return new ShardVectorSearchRequest(
        using, query, filter.and(others), params, scoreThreshold, limit, share);
  }

  public ShardVectorSearchRequest withParams(SearchParams other) {
    return new ShardVectorSearchRequest(using, query, filter, other, scoreThreshold, limit, share);
  }

  public ShardVectorSearchRequest withLimit(int other) {
    return new ShardVectorSearchRequest(using, query, filter, params, scoreThreshold, other, share);
  }
}
