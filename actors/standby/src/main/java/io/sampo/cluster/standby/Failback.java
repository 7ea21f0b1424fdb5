package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.standby.remote.Listing;
import java.util.List;

/** Recognizes a former primary that starts to follow its promoted standby. Pure. */
record Failback(CatalogState catalog, Listing listing) {
  /**
   * Returns the followed collections that are not the origin of the remote's: those that either
   * site has created or deleted since the link broke. It returns none for any other cluster, whose
   * collections are its own.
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

  /** Clusters have no id, so the name must do for a collection that was created anew here. */
  private boolean cameFromHere(Listing.Item item) {
    return item.promotedFrom() != null
        && (catalog.collection(item.promotedFrom()).isPresent()
            || (listing.promotedBy() == null && catalog.collections().containsKey(item.name())));
  }
}
