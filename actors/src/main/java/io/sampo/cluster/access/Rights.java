package io.sampo.cluster.access;

import io.sampo.storage.model.Alias;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a client may do. */
public sealed interface Rights {
  /** Everything. */
  Rights ALL = new Everywhere(true);

  /** What changes nothing. */
  Rights READ = new Everywhere(false);

  /**
   * Rights to a node with all of its collections.
   *
   * @param changes whether to change them, too
   */
  record Everywhere(boolean changes) implements Rights {
    @Override
    public Optional<String> refusal(Access need, @Nullable String collection) {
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

  /** Rights to some collections, by their names. */
  record Chosen(Map<String, Level> levels) implements Rights {
    public Chosen {
      levels = Map.copyOf(levels);
    }

    @Override
    public Optional<String> refusal(Access need, @Nullable String collection) {
      if (need == Access.OPEN || need == Access.ANY) {
        return Optional.empty();
      }
      if (need.isEverywhere() || collection == null) {
        return Optional.of("Global access is required");
      }
      var level = levels.get(collection);
      if (level == null) {
        return Optional.of("Access to collection " + collection + " is required");
      }
      if (need.changes() && level == Level.READ) {
        return Optional.of("Write access to collection " + collection + " is required");
      }
      return need.isBeyondPoints() && level == Level.POINTS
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

  /** What is allowed in one collection. */
  enum Level {
    READ,
    /** To read and change points, and nothing else. */
    POINTS,
    ALL
  }

  /**
   * Why a request is refused; empty where it is allowed.
   *
   * @param collection that the request is about, as it names it; {@code null} = none
   */
  Optional<String> refusal(Access need, @Nullable String collection);

  /** Collections that may be read, {@code null} = all. */
  @Nullable Set<String> readable();

  /** Whether that collection may be read. */
  boolean sees(String collection);

  /** Whether an alias is listed: the rights must cover both its name and its collection. */
  boolean sees(Alias alias);

  /** Whether the rights cover the node itself, and not only some collections. */
  boolean isGlobal();
}
