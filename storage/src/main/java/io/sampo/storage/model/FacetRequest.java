package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/** A request to count points per value of an indexed field. */
public record FacetRequest(
    JsonPath key, int limit, @Nullable Filter filter, @Nullable ShardKeySelector shardKey) {}
