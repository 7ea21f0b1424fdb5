package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.CollectionEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The versions of a collection's catalog entry whose dates in the archive are not final yet.
 * Thread-safe.
 */
final class DefinitionLog {
  /**
   * The most versions that are kept. Further ones, as during a long outage of the store, are lost,
   * which ends the chain.
   */
  private static final int MAX_VERSIONS = 256;

  /**
   * The most shards that all versions together should list. Each version lists every shard, so
   * beyond this a new one is combined with the last where possible.
   */
  private static final int MAX_LISTED_SHARDS = 4096;

  /** Changes whose announcements are at most this far apart may be archived as one. */
  private static final long MAX_COMBINED_MILLIS = 1000;

  /**
   * A version of the collection's entry.
   *
   * @param sinceMillis when this peer learned of it
   * @param announced the time of the last announcement before it, preceded by those of any earlier
   *     changes that this peer has not seen as versions of their own
   */
  record Version(long sinceMillis, CollectionEntry entry, List<Long> announced) {
    Version(long sinceMillis, CollectionEntry entry) {
      this(sinceMillis, entry, List.of());
    }

    /**
     * Returns the date of this version's settings: its last announcement after the last complete
     * moment, or else when it was learned.
     */
    long settingsMillis(long completeMillis) {
      return announcedAfter(completeMillis).max().orElse(sinceMillis);
    }

    /**
     * Returns true if this version stands for several changes since the last complete moment that
     * were announced far apart. The settings in between are then unknown.
     */
    boolean hidesSettings(long completeMillis) {
      long first = announcedAfter(completeMillis).min().orElse(sinceMillis);
      return settingsMillis(completeMillis) - first > MAX_COMBINED_MILLIS;
    }

    private LongStream announcedAfter(long completeMillis) {
      return announced.stream()
          .mapToLong(Long::longValue)
          .filter(millis -> completeMillis < millis && millis <= sinceMillis);
    }

    /**
     * Returns the definition to archive. It lists the shards that serve reads, with which a restore
     * creates the collection.
     */
    Content content() {
      var content = Content.of(entry, List.of());
      var shards =
          entry.isKeyed()
              ? content.keys().stream().flatMap(key -> key.shards().stream()).toList()
              : IntStream.range(0, content.shardCount()).boxed().toList();
      return content.settled(content.config(), shards);
    }
  }

  private final List<Version> versions = new ArrayList<>();

  private boolean hasOverflowed;

  void add(long nowMillis, CollectionEntry entry) {
    add(nowMillis, entry, List.of());
  }

  synchronized void add(long nowMillis, CollectionEntry entry, List<Long> announced) {
    var version = new Version(nowMillis, entry, announced);
    if (isCrowded(entry) && onlyAdds(versions.getLast().entry(), entry)) {
      // Combine the versions under the earlier date. A shard key that is restored too early is just
      // empty, while one that is restored too late would lose its points.
      var last = versions.removeLast();
      version = new Version(last.sinceMillis(), entry, last.announced());
    } else if (versions.size() > MAX_VERSIONS) {
      versions.removeLast();
      hasOverflowed = true;
    }
    versions.add(version);
  }

  private boolean isCrowded(CollectionEntry entry) {
    return versions.size() >= MAX_VERSIONS / 2
        || (long) versions.size() * entry.shards().size() > MAX_LISTED_SHARDS;
  }

  /** Returns true if the entries differ at most in their replicas and in new shard keys. */
  private static boolean onlyAdds(CollectionEntry before, CollectionEntry after) {
    return before.config().equals(after.config())
        && before.indexes().equals(after.indexes())
        && before.hasSameReshardingState(after)
        && after.keys().byFirstShard().changesSince(before.keys().byFirstShard()).stream()
            .noneMatch(change -> change.after() == null);
  }

  /** Returns true if a version has been lost, so that the chain cannot go on. */
  synchronized boolean hasOverflowed() {
    return hasOverflowed;
  }

  /** Forgets all but the newest version, for a new chain. */
  synchronized void restart() {
    versions.subList(0, Math.max(0, versions.size() - 1)).clear();
    versions.replaceAll(version -> new Version(version.sinceMillis(), version.entry()));
    hasOverflowed = false;
  }

  synchronized DefinitionLog copy() {
    var copy = new DefinitionLog();
    copy.versions.addAll(versions);
    copy.hasOverflowed = hasOverflowed;
    return copy;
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
