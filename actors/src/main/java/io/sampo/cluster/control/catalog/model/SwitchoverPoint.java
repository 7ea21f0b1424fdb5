package io.sampo.cluster.control.catalog.model;

/**
 * The position in a collection's own feed at which a switchover made it writable.
 *
 * @param index a catalog index at which it had its last definition as a standby
 */
public record SwitchoverPoint(String cursor, long index) {}
