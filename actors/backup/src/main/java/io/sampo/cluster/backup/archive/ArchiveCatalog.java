package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.UUID;

/** Reads the state of the archives from the current catalog. Thread-safe. */
public record ArchiveCatalog(Catalog catalog, ClusterMembershipView members, ClusterClock clock) {
  /** Returns the time on the clock that stamps writes. */
  long nowMillis() {
    return clock.millis();
  }

  /** Returns the collection if it exists, and its {@code sampo_changes} has archiving on. */
  Optional<CollectionEntry> archived(UUID collection) {
    return catalog.state().collection(collection).filter(ArchiveClaims::isArchived);
  }

  /** Returns the peer that has claimed the collection. */
  Optional<PeerId> archiverOf(UUID collection) {
    return ArchiveClaims.holder(catalog.state(), collection);
  }

  /** Returns the collection's latest session in this cluster's catalog. */
  Optional<ArchiveSession> session(UUID collection) {
    return ArchiveClaims.session(catalog.state(), collection);
  }

  /**
   * Returns true if the chain's last writer does not belong to this cluster's present line of
   * sessions: the chain is foreign, or has a rival.
   */
  boolean isForeign(Chain chain) {
    return session(chain.collection())
        .filter(own -> chain.isForeignTo(own) || chain.hasRivalOf(own))
        .isPresent();
  }
}
