package io.sampo.cluster.data.access;

import io.sampo.storage.model.Alias;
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
    public boolean sees(String collection) {
      return true;
    }

    @Override
    public boolean sees(Alias alias) {
      return true;
    }

    @Override
    public boolean isGlobal() {
      return true;
    }
  }

  /** Access to specific collections, by name. */
  record PerCollection(Map<String, Level> levels) implements Rights {
    public PerCollection {
      levels = Map.copyOf(levels);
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
    public boolean sees(String collection) {
      return levels.containsKey(collection);
    }

    @Override
    public boolean sees(Alias alias) {
      return sees(alias.name()) && sees(alias.collection());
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

  /** Returns the readable collections, or {@code null} for all. */
  @Nullable Set<String> readable();

  /** Returns true if the client may read the collection. */
  boolean sees(String collection);

  /** Returns true if the client may read both the alias name and its target collection. */
  boolean sees(Alias alias);

  /** Returns true if the rights cover the whole node rather than specific collections. */
  boolean isGlobal();
}
