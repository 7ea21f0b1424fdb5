package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.UUID;

/** What the catalog says about archives at the moment of each call. Thread-safe. */
public record ArchiveCatalog(Catalog catalog, ClusterMembershipView members, ClusterClock clock) {
  /** Returns the time on the clock that stamps writes. */
  long nowMillis() {
    return clock.millis();
  }

  /** Returns the collection if it exists and has {@code sampo_changes}. */
  Optional<CollectionEntry> archived(UUID collection) {
    return catalog.state().collection(collection).filter(ArchiveClaims::isArchived);
  }

  /** Returns the peer that has claimed the collection. */
  Optional<PeerId> archiverOf(UUID collection) {
    return ArchiveClaims.holder(catalog.state(), collection);
  }

  /** Returns the session that this cluster has begun last. */
  Optional<ArchiveSession> session(UUID collection) {
    return ArchiveClaims.session(catalog.state(), collection);
  }

  /** Returns true if a copy of this cluster has the chain, or had it before they parted. */
  boolean isForeign(Chain chain) {
    return session(chain.collection())
        .filter(own -> chain.isForeignTo(own) || chain.hasRivalOf(own))
        .isPresent();
  }
}
