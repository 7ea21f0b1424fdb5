package io.sampo.cluster.api.collections;

/** An alternative name for a collection. */
public record Alias(String name, String collection) {}
