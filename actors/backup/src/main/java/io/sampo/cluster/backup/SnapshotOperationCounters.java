package io.sampo.cluster.backup;

import io.sampo.cluster.api.backup.SnapshotCounts;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Counts this peer's snapshot creations and restores per collection. Thread-safe. */
public final class SnapshotOperationCounters implements SnapshotCounts.Source {
  private final Map<String, SnapshotCounts> all = new ConcurrentHashMap<>();

  @Override
  public SnapshotCounts of(String collection) {
    return all.getOrDefault(collection, SnapshotCounts.NONE);
  }

  /**
   * Runs {@code work}, which creates a snapshot, and updates the collection's counters of running
   * and created snapshots.
   */
  public <T> T creating(String collection, Supplier<T> work) {
    change(
        collection, old -> new SnapshotCounts(old.creating() + 1, old.restoring(), old.created()));
    long created = 0;
    try {
      var made = work.get();
      created = 1;
      return made;
    } finally {
      long more = created;
      change(
          collection,
          old -> new SnapshotCounts(old.creating() - 1, old.restoring(), old.created() + more));
    }
  }

  /**
   * Runs {@code work}, which restores a snapshot, and updates the collection's counter of running
   * restores.
   */
  public void restoring(String collection, Runnable work) {
    change(
        collection, old -> new SnapshotCounts(old.creating(), old.restoring() + 1, old.created()));
    try {
      work.run();
    } finally {
      change(
          collection,
          old -> new SnapshotCounts(old.creating(), old.restoring() - 1, old.created()));
    }
  }

  private void change(String collection, UnaryOperator<SnapshotCounts> change) {
    all.compute(collection, (_, old) -> change.apply(old == null ? SnapshotCounts.NONE : old));
  }

  @Override
  public void retainOnly(Set<String> collections) {
    all.entrySet()
        .removeIf(one ->
            !collections.contains(one.getKey())
                && one.getValue().creating() == 0
                && one.getValue().restoring() == 0);
  }
}
