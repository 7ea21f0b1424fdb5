package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The archivers that run on this peer. {@link Archivers} adds and removes them, and the WAL asks
 * which operations they still need. This is a class of its own because the WAL opens before {@link
 * Archivers} exists. Thread-safe.
 */
public final class RunningArchivers {
  /**
   * For how many archive intervals a peer's WAL keeps the operations of a collection that another
   * peer archives.
   */
  private static final int HELD_INTERVALS = 3;

  private final Catalog catalog;
  private final ClusterClock clock;
  private final Duration interval;
  private final Map<UUID, CollectionArchiver> byCollection = new ConcurrentHashMap<>();
  private volatile boolean isStarted;

  public RunningArchivers(Catalog catalog, ClusterClock clock, Duration interval) {
    this.catalog = catalog;
    this.clock = clock;
    this.interval = interval;
  }

  CollectionArchiver add(UUID collection, CollectionArchiver archiver) {
    byCollection.put(collection, archiver);
    return archiver;
  }

  void remove(UUID collection) {
    byCollection.remove(collection);
  }

  /**
   * Notes that every collection that this peer has claimed now has its archiver. Until then, the
   * WAL keeps all operations of archived collections.
   */
  void markStarted() {
    isStarted = true;
  }

  /**
   * Returns the peer that archives a collection. Empty until this peer has started archiving: while
   * its shards are closed, as in recovery mode, a request would wait for an archiver in vain.
   */
  Optional<PeerId> archiverOf(UUID collection) {
    return isStarted ? ArchiveClaims.holder(catalog.state(), collection) : Optional.empty();
  }

  /** Returns the time from which a replica's operations may not be archived yet. Never blocks. */
  public Optional<Instant> unarchivedSince(ReplicaId replica) {
    if (ArchiveClaims.archived(catalog.state(), replica.collection()).isEmpty()) {
      return Optional.empty();
    }
    var recent = Instant.ofEpochMilli(clock.millis()).minus(interval.multipliedBy(HELD_INTERVALS));
    return Optional.ofNullable(byCollection.get(replica.collection()))
        .map(CollectionArchiver::unarchivedSince)
        .or(() -> Optional.of(isStarted ? recent : Instant.EPOCH));
  }
}
