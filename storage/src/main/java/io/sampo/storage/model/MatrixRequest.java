package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/**
 * A request for the distance matrix of a random sample of points.
 *
 * @param limit nearest neighbors per sampled point
 */
public record MatrixRequest(
    int sample,
    int limit,
    @Nullable Filter filter,
    String using,
    @Nullable ShardKeySelector shardKey) {}
