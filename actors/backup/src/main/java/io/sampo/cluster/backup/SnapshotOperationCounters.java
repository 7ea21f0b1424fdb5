package io.sampo.cluster.backup;

import io.sampo.cluster.api.backup.SnapshotCounts;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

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
    add(collection, 1, 0, 0);
    long created = 0;
    try {
      var made = work.get();
      created = 1;
      return made;
    } finally {
      add(collection, -1, 0, created);
    }
  }

  /**
   * Runs {@code work}, which restores a snapshot, and updates the collection's counter of running
   * restores.
   */
  public void restoring(String collection, Runnable work) {
    add(collection, 0, 1, 0);
    try {
      work.run();
    } finally {
      add(collection, 0, -1, 0);
    }
  }

  private void add(String collection, int creating, int restoring, long created) {
    all.merge(
        collection,
        new SnapshotCounts(creating, restoring, created),
        (old, _) ->
            new SnapshotCounts(
                old.creating() + creating, old.restoring() + restoring, old.created() + created));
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
