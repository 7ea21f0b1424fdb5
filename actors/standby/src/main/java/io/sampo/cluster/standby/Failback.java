package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.standby.remote.Listing;
import java.util.List;

/** Recognizes a failback, in which a former primary starts to follow its promoted standby. Pure. */
record Failback(CatalogState catalog, Listing listing) {
  /**
   * Returns the leftovers: the local collections with followed names from which no collection of
   * the remote was copied, because either site has created or deleted one since the link broke.
   * Returns none unless this is a failback, because any other cluster's collections are its own.
   */
  List<CollectionEntry> leftovers(FollowedNames followed) {
    if (listing.link() != null || listing.collections().stream().noneMatch(this::cameFromHere)) {
      return List.of();
    }
    var sources = listing.byName();
    return catalog.collections().values().stream()
        .filter(entry -> followed.includes(entry.name()))
        .filter(entry -> {
          var source = sources.get(entry.name());
          return source == null || !entry.uuid().equals(source.promotedFrom());
        })
        .toList();
  }

  /**
   * Returns true if the remote's collection was a copy of one here before its promotion. A listing
   * does not name the cluster that it was copied from. So if the original has been deleted, a local
   * collection of the same name counts too, unless a switchover has ended the link.
   */
  private boolean cameFromHere(Listing.Item item) {
    return item.promotedFrom() != null
        && (catalog.collection(item.promotedFrom()).isPresent()
            || (listing.promotedBy() == null && catalog.collections().containsKey(item.name())));
  }
}
