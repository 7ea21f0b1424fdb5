package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.standby.remote.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a standby's collections, aliases and replicas with a listing of its source. Pure. */
final class SiteComparison {
  private final CatalogState catalog;
  private final FollowedNames followed;
  private final String remote;
  private final Map<String, Listing.Item> sources;
  private final AliasMirror aliases;
  private final int peers;

  /**
   * True if a switchover may be running. Each site then follows the other for a moment, which is no
   * difference.
   */
  private final boolean maySwitch;

  SiteComparison(CatalogState catalog, StandbyLink link, Listing listing, int peers) {
    this.catalog = catalog;
    this.peers = peers;
    followed = FollowedNames.of(catalog, link).resolve(listing);
    maySwitch = link.isSwitching() || listing.takeover() != null || listing.fence() != null;
    remote = link.remote();
    sources = listing.byName();
    aliases = new AliasMirror(catalog, followed.link(), listing);
  }

  List<Difference> differences() {
    var names = new TreeSet<>(catalog.collections().keySet());
    names.addAll(sources.keySet());
    names.addAll(followed.link().collections());
    var differences = new ArrayList<Difference>();
    names.forEach(name -> compare(name).ifPresent(differences::add));
    differences.addAll(aliases.differences());
    return differences;
  }

  /** Returns the writable collections that the link would follow if the remote had them. */
  List<String> ownCollections() {
    return catalog.collections().values().stream()
        .filter(entry -> StandbyRules.role(catalog, entry.uuid()).isEmpty())
        .map(CollectionEntry::name)
        .filter(name -> followed.includes(name) && !sources.containsKey(name))
        .sorted()
        .toList();
  }

  private Optional<Difference> compare(String name) {
    var entry = catalog.collections().get(name);
    var role = entry == null ? null : StandbyRules.role(catalog, entry.uuid()).orElse(null);
    var source = sources.get(name);
    if (source == null || !followed.link().covers(name)) {
      return role == null ? unknown(name) : orphan(name, role, source);
    }
    if (entry == null) {
      return missing(name);
    }
    if (role != null && entry.uuid().equals(source.follows()) && !maySwitch) {
      return differs(
          name,
          "is read-only on both sites, because `%s` follows this cluster too".formatted(remote),
          "Run `sampo promote` on the site whose points you want to keep");
    }
    if (role != null
        && (role.state() == StandbyRole.State.DIVERGED || role.isLeftover(entry.uuid()))) {
      return differs(
          name,
          "may have writes that `%s` lacks".formatted(remote),
          "Save and discard them with " + follow("--export DIR"));
    }
    if (role == null || !role.source().equals(source.id())) {
      return differs(
          name,
          "is not the one that `%s` has under this name".formatted(remote),
          "Save and replace its points with " + follow("--export DIR --overwrite"));
    }
    return new ReplicaMirror(entry, source, peers).difference();
  }

  private Optional<Difference> unknown(String name) {
    var others = followed.names().stream().filter(other -> !other.equals(name)).toList();
    return followed.link().collections().contains(name)
        ? differs(
            name,
            "is followed, but `%s` has no collection or alias of this name".formatted(remote),
            "Create it there, or change what is followed with "
                + Remedies.follow(remote, others.isEmpty() ? List.of("NAME") : others))
        : Optional.empty();
  }

  private Optional<Difference> orphan(
      String name, StandbyRole role, Listing.@Nullable Item source) {
    if (source == null || !source.id().equals(role.source())) {
      return differs(
          name, "exists here, but not on `%s`".formatted(remote), Remedies.deleteCollection(name));
    }
    var names = Stream.concat(followed.names().stream(), Stream.of(name)).toList();
    return differs(
        name,
        "is no longer followed, and may be outdated",
        "%s. Or follow it with %s"
            .formatted(Remedies.deleteCollection(name), Remedies.follow(remote, names)));
  }

  private Optional<Difference> missing(String name) {
    var holder = catalog.resolve(name).filter(_ -> aliases.change(name).isEmpty()).orElse(null);
    if (holder == null) {
      return differs(name, "of `%s` is not here yet".formatted(remote), null);
    }
    return differs(
        name,
        "of `%s` is an alias of `%s` here".formatted(remote, holder.name()),
        StandbyRules.role(catalog, holder.uuid()).isEmpty() ? Remedies.deleteAlias() : null);
  }

  private String follow(String options) {
    return Remedies.follow(remote, followed.names(), options);
  }

  private static Optional<Difference> differs(String name, String how, @Nullable String remedy) {
    return Optional.of(
        new Difference(
            Difference.Kind.COLLECTION, name, "Collection `%s` %s".formatted(name, how), remedy));
  }
}
