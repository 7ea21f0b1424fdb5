package io.sampo.cluster.standby;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.standby.remote.Listing;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies the remote's aliases of followed collections, and reports as differences those that cannot
 * be copied now. It leaves the aliases of other collections alone.
 */
record AliasMirror(CatalogState catalog, StandbyLink link, Listing listing) {
  List<CatalogCommand> commands() {
    return aliases().stream()
        .flatMap(alias -> change(alias).stream())
        .<CatalogCommand>map(action -> new CatalogCommand.ChangeAliases(List.of(action)))
        .toList();
  }

  /** Returns the differences that remain after the {@link #commands} are committed. */
  List<Difference> differences() {
    return aliases().stream()
        .filter(alias -> change(alias).isEmpty())
        .flatMap(alias -> difference(alias).stream())
        .toList();
  }

  private TreeSet<String> aliases() {
    var aliases = new TreeSet<>(catalog.aliases().keySet());
    aliases.addAll(listing.aliases().keySet());
    return aliases;
  }

  private @Nullable String wanted(String alias) {
    var target = listing.aliases().get(alias);
    return target != null && link.covers(target) ? target : null;
  }

  /**
   * Returns the change that brings a local alias in line with the remote's, if one is needed and
   * allowed now. An existing alias moves only when its new collection is fully copied, so that
   * clients never read an incomplete one.
   */
  Optional<AliasAction> change(String alias) {
    var own = catalog.aliases().get(alias);
    var wanted = wanted(alias);
    if (wanted == null) {
      return own != null && isFollowed(own)
          ? Optional.of(new AliasAction.Delete(alias))
          : Optional.empty();
    }
    boolean mayPoint =
        own == null
            ? !catalog.collections().containsKey(alias)
            : !own.equals(wanted) && hasRole(own) && isCopied(wanted);
    return mayPoint && isFollowed(wanted)
        ? Optional.of(new AliasAction.Create(wanted, alias))
        : Optional.empty();
  }

  private Optional<Difference> difference(String alias) {
    var own = catalog.aliases().get(alias);
    var wanted = wanted(alias);
    if (wanted == null) {
      return own != null && hasRole(own)
          ? differs(alias, "points at `%s` only here".formatted(own), null)
          : Optional.empty();
    }
    var there = "points at `%s` on `%s`, but ".formatted(wanted, link.remote());
    if (catalog.collections().containsKey(alias)) {
      return differs(
          alias, there + "a collection has its name here", Remedies.deleteCollection(alias));
    }
    if (own == null) {
      return differs(alias, there + "is not here yet", null);
    }
    return own.equals(wanted)
        ? Optional.empty()
        : differs(
            alias,
            there + "at `%s` here".formatted(own),
            hasRole(own) ? null : Remedies.deleteAlias());
  }

  private static Optional<Difference> differs(String alias, String how, @Nullable String remedy) {
    return Optional.of(
        new Difference(
            Difference.Kind.ALIAS, alias, "Alias `%s` %s".formatted(alias, how), remedy));
  }

  private boolean hasRole(String collection) {
    return catalog
        .resolve(collection)
        .flatMap(entry -> StandbyRules.role(catalog, entry.uuid()))
        .isPresent();
  }

  private boolean isFollowed(String collection) {
    var entry = catalog.collections().get(collection);
    return entry != null && StandbyRules.writerTerm(catalog, entry.uuid()) != 0;
  }

  private boolean isCopied(String collection) {
    return catalog
        .resolve(collection)
        .flatMap(entry -> StandbyKey.checkpoint(entry.uuid()).get(catalog))
        .filter(checkpoint -> checkpoint.comparison() == null)
        .isPresent();
  }
}
