package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaId;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Replicas by the time at which each needs attention. Thread-safe. */
final class DueReplicas {
  private final Map<ReplicaId, Entry> entries = new HashMap<>();
  private final NavigableSet<Entry> queue =
      new TreeSet<>(Comparator.comparing(Entry::due).thenComparingLong(Entry::sequence));
  private long sequence;

  private record Entry(ReplicaId id, Instant due, long sequence) {}

  synchronized void put(ReplicaId id, Instant due) {
    remove(id);
    var entry = new Entry(id, due, sequence++);
    entries.put(id, entry);
    queue.add(entry);
  }

  synchronized void remove(ReplicaId id) {
    var entry = entries.remove(id);
    if (entry != null) {
      queue.remove(entry);
    }
  }

  /** Removes and returns up to {@code limit} replicas that are due, the earliest first. */
  synchronized List<ReplicaId> take(Instant now, int limit) {
    var due =
        queue.stream()
            .takeWhile(entry -> !entry.due.isAfter(now))
            .limit(limit)
            .map(Entry::id)
            .toList();
    due.forEach(this::remove);
    return due;
  }
}
