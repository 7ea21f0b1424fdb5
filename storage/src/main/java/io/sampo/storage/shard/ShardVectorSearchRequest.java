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
 */
public record ShardVectorSearchRequest(
    String using,
    VectorValue query,
    Filter filter,
    SearchParams params,
    @Nullable Float scoreThreshold,
    int limit) {
  /** Returns this search restricted by an additional filter. */
  public ShardVectorSearchRequest among(Filter others) {
    return new ShardVectorSearchRequest(
        using, query, filter.and(others), params, scoreThreshold, limit);
  }

  public ShardVectorSearchRequest withParams(SearchParams other) {
    return new ShardVectorSearchRequest(using, query, filter, other, scoreThreshold, limit);
  }

  public ShardVectorSearchRequest withLimit(int other) {
    return new ShardVectorSearchRequest(using, query, filter, params, scoreThreshold, other);
  }
}
