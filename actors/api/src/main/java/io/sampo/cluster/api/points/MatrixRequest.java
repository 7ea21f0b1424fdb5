package io.sampo.cluster.api.points;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ShardKeySelector;
import org.jspecify.annotations.Nullable;

/** Requests the distance matrix of a random sample, with {@code limit} neighbors per point. */
public record MatrixRequest(
    int sample,
    int limit,
    @Nullable Filter filter,
    String using,
    @Nullable ShardKeySelector shardKey)
    implements PointRead<DistanceMatrix> {}
