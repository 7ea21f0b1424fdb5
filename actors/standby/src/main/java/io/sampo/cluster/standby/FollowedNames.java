package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.Selection;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.standby.remote.Listing;
import java.util.List;
import java.util.TreeSet;

/**
 * A link, with the names that the operator has asked it to follow. The link itself lists only
 * collections, to which these names are resolved.
 *
 * @param names collections and aliases; empty for all
 */
record FollowedNames(StandbyLink link, List<String> names) {
  static FollowedNames of(CatalogState catalog, StandbyLink link) {
    return new FollowedNames(
        link,
        StandbyKey.SELECTION
            .get(catalog)
            .filter(selection -> selection.collections().equals(link.collections()))
            .map(Selection::names)
            .orElse(link.collections()));
  }

  /**
   * Returns a copy whose link follows the collections that the names mean in a listing. An alias's
   * former collection stays followed while it exists, because it serves the alias until the new one
   * is copied, and the alias may move back.
   */
  FollowedNames resolve(Listing listing) {
    var collections = new TreeSet<>(link.collections());
    collections.retainAll(listing.byName().keySet());
    names.forEach(name -> collections.add(listing.aliases().getOrDefault(name, name)));
    return new FollowedNames(link.withCollections(List.copyOf(collections)), names);
  }

  /** Returns true if a name is followed, as a collection or as an alias. */
  boolean includes(String name) {
    return link.covers(name) || names.contains(name);
  }

  /** Returns the commands that store the names, and then the link. */
  List<CatalogCommand> store() {
    return List.of(
        names.equals(link.collections())
            ? StandbyKey.SELECTION.remove()
            : StandbyKey.SELECTION.set(new Selection(names, link.collections())),
        StandbyKey.LINK.set(link));
  }
}
