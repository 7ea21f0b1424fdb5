package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The versions of a collection's catalog entry that are not archived yet. Thread-safe. */
final class DefinitionLog {
  /** Beyond this, as during an outage of the store, a version replaces the one before it. */
  private static final int MAX_VERSIONS = 256;

  record Version(long sinceMillis, CollectionEntry entry) {
    /** Describes the shards that serve reads, which is how a restore creates the collection. */
    Content content() {
      var content = Content.of(entry, List.of());
      var shards =
          entry.isKeyed()
              ? content.keys().stream().flatMap(key -> key.shards().stream()).toList()
              : IntStream.range(0, content.shardCount()).boxed().toList();
      return new Content(
          content.name(),
          content.config(),
          content.indexes(),
          content.keys(),
          content.shardCount(),
          shards,
          false);
    }
  }

  private final List<Version> versions = new ArrayList<>();

  synchronized void add(long nowMillis, CollectionEntry entry) {
    if (versions.size() == MAX_VERSIONS) {
      versions.removeLast();
    }
    versions.add(new Version(nowMillis, entry));
  }

  synchronized List<Version> pending() {
    return List.copyOf(versions);
  }

  /** Forgets versions that {@link #pending} has returned. */
  synchronized void remove(List<Version> archived) {
    for (var version : archived) {
      if (!versions.isEmpty() && versions.getFirst().equals(version)) {
        versions.removeFirst();
      }
    }
  }
}
