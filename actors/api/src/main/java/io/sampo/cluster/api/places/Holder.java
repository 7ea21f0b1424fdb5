package io.sampo.cluster.api.places;

import io.sampo.cluster.api.access.Grant;
import io.sampo.storage.hash.SipHash;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The three accounts to which a place is charged. Clients and tenants are hashes, so two may share
 * an account, which only makes them share their places.
 *
 * @param collection {@code null} if the request names none, or has not been decoded yet
 * @param client the {@linkplain Grant#client key or token}
 * @param tenant the part of the collection that the request uses, or {@link #UNKNOWN_TENANT}
 */
public record Holder(@Nullable String collection, int client, long tenant) {
  /** The tenant of a request whose body has not been looked at. */
  static final long UNKNOWN_TENANT = Long.MIN_VALUE;

  /** Returns the holder as far as a request's credentials and its collection's name tell it. */
  public static Holder of(Grant grant, @Nullable String collection) {
    var keys = collection == null ? null : grant.rights().shardKeys(collection).orElse(null);
    return new Holder(collection, grant.client(), keys == null ? UNKNOWN_TENANT : hash(keys));
  }

  /**
   * Returns the holder of the decoded request. A token that is bound to shard keys stays one
   * tenant, whatever it selects.
   *
   * @param resolved the collection's own name, if the request named an alias
   * @param selected the shard keys and values of tenant fields that the request selects
   */
  public Holder selecting(String resolved, Set<?> selected) {
    return new Holder(resolved, client, tenant == UNKNOWN_TENANT ? hash(selected) : tenant);
  }

  /** Unlike a set's own hash code, this tells the keys 1 and 2 from the key 3. */
  private static long hash(Set<?> parts) {
    long sum = 0;
    for (var part : parts) {
      sum += SipHash.of(0, part.hashCode());
    }
    return sum;
  }
}
