package io.sampo.cluster.control.catalog;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * An immutable version of the catalog: all metadata that the coordinator writes.
 *
 * @param index the number of events applied
 * @param collections the collections by name
 * @param aliases alias to collection name
 * @param keys free-form cluster metadata, with values as JSON text
 * @param outcomes the results of recent commands, for deduplication
 */
public record CatalogState(
    long index,
    SortedMap<String, CollectionEntry> collections,
    SortedMap<String, String> aliases,
    SortedMap<String, String> keys,
    RecentCommandOutcomes outcomes) {
  public static final CatalogState EMPTY =
      new CatalogState(
          0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), RecentCommandOutcomes.NONE);

  public CatalogState {
    collections = Collections.unmodifiableSortedMap(new TreeMap<>(collections));
    aliases = Collections.unmodifiableSortedMap(new TreeMap<>(aliases));
    keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
  }

  /** Looks up a collection by name or alias. */
  public Optional<CollectionEntry> resolve(String nameOrAlias) {
    return Optional.ofNullable(collections.get(aliases.getOrDefault(nameOrAlias, nameOrAlias)));
  }

  public Optional<CollectionEntry> collection(UUID uuid) {
    return collections.values().stream().filter(entry -> entry.uuid().equals(uuid)).findFirst();
  }

  CatalogState with(CollectionEntry entry) {
    var changed = new TreeMap<>(collections);
    changed.put(entry.name(), entry);
    return new CatalogState(index + 1, changed, aliases, keys, outcomes);
  }

  CatalogState without(String collection) {
    var changed = new TreeMap<>(collections);
    changed.remove(collection);
    var left = new TreeMap<>(aliases);
    left.values().removeIf(collection::equals);
    return new CatalogState(index + 1, changed, left, keys, outcomes);
  }

  CatalogState withoutPeer(long peer) {
    var changed = new TreeMap<String, CollectionEntry>();
    collections.forEach((name, entry) -> changed.put(name, entry.withoutPeer(peer)));
    return new CatalogState(index + 1, changed, aliases, keys, outcomes);
  }

  CatalogState withAliases(SortedMap<String, String> changed, int events) {
    return new CatalogState(index + events, collections, changed, keys, outcomes);
  }

  CatalogState withKeys(Map<String, String> changed) {
    return new CatalogState(index + 1, collections, aliases, new TreeMap<>(changed), outcomes);
  }

  CatalogState withOutcomes(RecentCommandOutcomes changed) {
    return new CatalogState(index, collections, aliases, keys, changed);
  }
}
