package io.sampo.cluster.control.catalog.model;

import org.jspecify.annotations.Nullable;

/**
 * The position in a collection's own feed at which a switchover or promotion made it writable.
 *
 * @param cursor {@code null} if it was too large to commit
 * @param index a catalog index at which it had its last definition as a standby
 */
public record SwitchoverPoint(@Nullable String cursor, long index) {}
