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
  record Global(boolean changes) implements Rights {
    @Override
    public Optional<String> rejection(RequiredAccess need, @Nullable String collection) {
      return changes || !need.changes()
          ? Optional.empty()
          : Optional.of("Global manage access is required");
    }

    @Override
    public @Nullable Set<String> readable() {
      return null;
    }

    @Override
    public boolean lists(String collection) {
      return true;
    }

    @Override
    public Optional<Set<ShardKey>> shardKeys(String collection) {
      return Optional.empty();
    }

    @Override
    public boolean sees(String collection) {
      return true;
    }

    @Override
    public boolean lists(Alias alias) {
      return true;
    }

    @Override
    public List<ShardKey> visibleKeys(String collection, List<ShardKey> all) {
      return all;
    }

    @Override
    public boolean hasShardKeys() {
      return false;
    }

    @Override
    public boolean isGlobal() {
      return true;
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

    @Override
    public Set<String> readable() {
      return levels.keySet();
    }

    @Override
    public boolean lists(String collection) {
      return levels.containsKey(collection);
    }

    @Override
    public Optional<Set<ShardKey>> shardKeys(String collection) {
      return Optional.ofNullable(keys.get(collection));
    }

    @Override
    public boolean sees(String collection) {
      return lists(collection) && shardKeys(collection).isEmpty();
    }

    @Override
    public boolean lists(Alias alias) {
      return lists(alias.name()) && lists(alias.collection());
    }

    @Override
    public List<ShardKey> visibleKeys(String collection, List<ShardKey> all) {
      return shardKeys(collection)
          .map(own -> all.stream().filter(own::contains).toList())
          .orElse(all);
    }

    @Override
    public boolean hasShardKeys() {
      return !keys.isEmpty();
    }

    @Override
    public boolean isGlobal() {
      return false;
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
  @Nullable Set<String> readable();

  /** Returns true if the client may read the whole collection, and so its statistics. */
  boolean sees(String collection);

  /** Returns true if the client may know the name of the collection or alias. */
  boolean lists(String collection);

  /** Returns true if the client may know both the alias and its target collection. */
  boolean lists(Alias alias);

  /**
   * Returns the shard keys to which access to the collection is bound, in the order of the token,
   * or empty if it is not bound.
   */
  Optional<Set<ShardKey>> shardKeys(String collection);

  /** Returns those of a collection's shard keys that the client may know. */
  List<ShardKey> visibleKeys(String collection, List<ShardKey> all);

  /** Returns true if access to any collection is bound to shard keys. */
  boolean hasShardKeys();

  /** Returns true if the rights cover the whole node rather than specific collections. */
  boolean isGlobal();
}
