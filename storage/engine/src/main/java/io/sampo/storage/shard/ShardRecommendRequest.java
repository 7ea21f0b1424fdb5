package io.sampo.storage.shard;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.SearchParams;
import org.jspecify.annotations.Nullable;

/**
 * A shard-level search by several example vectors.
 *
 * @param using the vector name
 * @param scoreThreshold hits must score strictly better, in the direction of the vector's metric
 */
public record ShardRecommendRequest(
    String using,
    RecommendQueryVectors examples,
    Filter filter,
    SearchParams params,
    @Nullable Float scoreThreshold,
    int limit) {
  /** Returns this search restricted by an additional filter. */
  public ShardRecommendRequest among(Filter others) {
    return new ShardRecommendRequest(
        using, examples, filter.and(others), params, scoreThreshold, limit);
  }
}
