package io.sampo.storage.shard;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import org.jspecify.annotations.Nullable;

/**
 * A shard-level BM25 text search.
 *
 * @param k term frequency saturation (k1)
 * @param b document length normalization
 * @param corpus the points from which IDF is computed
 * @param scoreThreshold hits must score strictly higher
 */
public record ShardTextSearchRequest(
    JsonPath field,
    String text,
    float k,
    float b,
    Filter filter,
    Filter corpus,
    @Nullable Float scoreThreshold,
    int limit) {
  /** Returns this search with its hits and corpus restricted by an additional filter. */
  public ShardTextSearchRequest among(Filter others) {
    return new ShardTextSearchRequest(
        field, text, k, b, filter.and(others), corpus.and(others), scoreThreshold, limit);
  }
}
