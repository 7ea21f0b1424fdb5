package io.sampo.cluster.control.catalog.model;

/** The position in a collection's own feed at which a switchover made it writable. */
public record SwitchoverPoint(String cursor, Checkpoint.SourceVersion version) {}
