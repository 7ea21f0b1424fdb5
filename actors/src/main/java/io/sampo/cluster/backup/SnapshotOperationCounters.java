package io.sampo.cluster.backup;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Counts this peer's snapshot creations and restores per collection. Thread-safe. */
public final class SnapshotOperationCounters {
  private final Map<String, Counts> all = new ConcurrentHashMap<>();

  /**
   * The snapshot counters of one collection.
   *
   * @param creating snapshots being created
   * @param restoring snapshots being restored
   * @param created snapshots created since startup
   */
  public record Counts(int creating, int restoring, long created) {
    public static final Counts NONE = new Counts(0, 0, 0);
  }

  public Counts of(String collection) {
    return all.getOrDefault(collection, Counts.NONE);
  }

  /**
   * Runs {@code work}, which creates a snapshot, and updates the collection's counters of running
   * and created snapshots.
   */
  public <T> T creating(String collection, Supplier<T> work) {
    change(collection, old -> new Counts(old.creating() + 1, old.restoring(), old.created()));
    long created = 0;
    try {
      var made = work.get();
      created = 1;
      return made;
    } finally {
      long more = created;
      change(
          collection, old -> new Counts(old.creating() - 1, old.restoring(), old.created() + more));
    }
  }

  /**
   * Runs {@code work}, which restores a snapshot, and updates the collection's counter of running
   * restores.
   */
  public void restoring(String collection, Runnable work) {
    change(collection, old -> new Counts(old.creating(), old.restoring() + 1, old.created()));
    try {
      work.run();
    } finally {
      change(collection, old -> new Counts(old.creating(), old.restoring() - 1, old.created()));
    }
  }

  private void change(String collection, UnaryOperator<Counts> change) {
    all.compute(collection, (_, old) -> change.apply(old == null ? Counts.NONE : old));
  }

  /**
   * Removes the counters of deleted collections, unless a snapshot operation is still running for
   * them.
   */
  public void retainOnly(Set<String> collections) {
    all.entrySet()
        .removeIf(
            one ->
                !collections.contains(one.getKey())
                    && one.getValue().creating() == 0
                    && one.getValue().restoring() == 0);
  }
}
