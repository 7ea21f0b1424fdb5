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
public record VectorSearch(
    String using,
    VectorValue query,
    Filter filter,
    SearchParams params,
    @Nullable Float scoreThreshold,
    int limit) {
  /** Returns this search restricted by an additional filter. */
  public VectorSearch among(Filter others) {
    return new VectorSearch(using, query, filter.and(others), params, scoreThreshold, limit);
  }

  public VectorSearch withLimit(int other) {
    return new VectorSearch(using, query, filter, params, scoreThreshold, other);
  }
}
