package io.sampo.storage.model;

/** An alternative name for a collection. */
public record Alias(String name, String collection) {}
