package io.sampo.cluster.api.access;

import io.sampo.cluster.api.collections.Alias;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The permissions of an authenticated client. */
public sealed interface Rights {
  /** Full access. */
  Rights ALL = new Global(true);

  /** Global read-only access. */
  Rights READ = new Global(false);

  /** Access to the node and all collections, including writes if {@code changes} is true. */
  final class Global implements Rights {
    private final boolean changes;

    // Private, so that only the initializer of Rights starts that of this class: two could
    // deadlock.
    private Global(boolean changes) {
      this.changes = changes;
    }

    @Override
    public Optional<String> rejection(RequiredAccess need, @Nullable String collection) {
      return changes || !need.changes()
          ? Optional.empty()
          : Optional.of("Global manage access is required");
    }
  }

  /**
   * Access to specific collections, by name.
   *
   * @param keys the shard keys, for those collections in which access is bound to some
   */
  record PerCollection(Map<String, Level> levels, Map<String, Set<ShardKey>> keys)
      implements Rights {
    public PerCollection {
      levels = Map.copyOf(levels);
      keys = Map.copyOf(keys);
    }

    @Override
    public Optional<String> rejection(RequiredAccess need, @Nullable String collection) {
      if (need == RequiredAccess.OPEN || need == RequiredAccess.ANY) {
        return Optional.empty();
      }
      if (need.requiresGlobalAccess() || collection == null) {
        return Optional.of("Global access is required");
      }
      var level = levels.get(collection);
      if (level == null) {
        return Optional.of("Access to collection " + collection + " is required");
      }
      if (keys.containsKey(collection) && !need.admitsTenants()) {
        return Optional.of("Access to all shard keys of collection " + collection + " is required");
      }
      if (need.changes() && level == Level.READ) {
        return Optional.of("Write access to collection " + collection + " is required");
      }
      return need.requiresMoreThanPointAccess() && level == Level.POINTS
          ? Optional.of("Only points access is allowed for collection " + collection)
          : Optional.empty();
    }
  }

  /** The access level within one collection. */
  enum Level {
    READ,
    /** Read and write access to points only. */
    POINTS,
    ALL
  }

  /**
   * Returns the reason for denying a request, or empty if it is allowed.
   *
   * @param collection the collection or alias that the request names, or {@code null}
   */
  Optional<String> rejection(RequiredAccess need, @Nullable String collection);

  /** Returns the collections that are readable at least in part, or {@code null} for all. */
  default @Nullable Set<String> readable() {
    return this instanceof PerCollection some ? some.levels().keySet() : null;
  }

  /** Returns true if the client may read the whole collection, and so its statistics. */
  default boolean sees(String collection) {
    return lists(collection) && shardKeys(collection).isEmpty();
  }

  /** Returns true if the client may know the name of the collection or alias. */
  default boolean lists(String collection) {
    var readable = readable();
    return readable == null || readable.contains(collection);
  }

  /** Returns true if the client may know both the alias and its target collection. */
  default boolean lists(Alias alias) {
    return lists(alias.name()) && lists(alias.collection());
  }

  /**
   * Returns the shard keys to which access to the collection is bound, in the order of the token,
   * or empty if it is not bound.
   */
  default Optional<Set<ShardKey>> shardKeys(String collection) {
    return this instanceof PerCollection some
        ? Optional.ofNullable(some.keys().get(collection))
        : Optional.empty();
  }

  /** Returns those of a collection's shard keys that the client may know. */
  default List<ShardKey> visibleKeys(String collection, List<ShardKey> all) {
    return shardKeys(collection)
        .map(own -> all.stream().filter(own::contains).toList())
        .orElse(all);
  }

  /** Returns true if access to any collection is bound to shard keys. */
  default boolean hasShardKeys() {
    return this instanceof PerCollection some && !some.keys().isEmpty();
  }

  /** Returns true if the rights cover the whole node rather than specific collections. */
  default boolean isGlobal() {
    return this instanceof Global;
  }
}
