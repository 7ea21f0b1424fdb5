package io.sampo.storage.scheduling;

/**
 * A part of a collection that has its own turns. Both hashes are the same on all peers, and 0 for
 * an empty set. Tenants with equal {@code keys} divide one share, so a client whose token fixes its
 * keys gains nothing by varying its filter.
 *
 * @param keys the hash of a set of shard keys
 * @param values the hash of a set of values of {@code is_tenant} fields. Writes of such tenants are
 *     told apart by their shard instead.
 */
public record Tenant(long keys, long values) {
  /** The tenant of a request that names neither. */
  public static final Tenant NONE = new Tenant(0, 0);
}
