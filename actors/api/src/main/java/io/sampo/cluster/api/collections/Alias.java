package io.sampo.cluster.api.collections;

import com.fasterxml.jackson.annotation.JsonProperty;

/** An alternative name for a collection. */
public record Alias(
    @JsonProperty("alias_name") String name, @JsonProperty("collection_name") String collection) {}
