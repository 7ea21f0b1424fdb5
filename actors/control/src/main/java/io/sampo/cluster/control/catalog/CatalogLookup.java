package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What would otherwise take a scan of the catalog. It is derived from the catalog, and is neither
 * stored nor sent.
 *
 * @param names the name of each collection, by its id
 * @param busy the collections that {@linkplain CollectionEntry#hasPendingWork have pending work}
 * @param hosts the number of collections with a replica on each peer, without peers that have none
 * @param aliases the aliases of each collection that has any, as keys and values of the inner map
 * @param listeners the peers that have published themselves as listener nodes
 * @param userMetadataBytes the estimated heap of aliases, metadata keys and collection metadata
 */
record CatalogLookup(
    PersistentMap<UUID, String> names,
    PersistentMap<String, CollectionEntry> busy,
    PersistentMap<Long, Integer> hosts,
    PersistentMap<String, PersistentMap<String, String>> aliases,
    Set<PeerId> listeners,
    long userMetadataBytes) {
  /** Estimated heap for one object and its slot in a list or map. */
  private static final int VALUE_BYTES = 40;

  private static final CatalogLookup EMPTY =
      new CatalogLookup(
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          Set.of(),
          0);

  static CatalogLookup of(
      Map<String, CollectionEntry> collections,
      Map<String, String> aliases,
      Map<String, String> keys) {
    var lookup = EMPTY;
    for (var entry : collections.entrySet()) {
      lookup = lookup.afterCollection(entry.getKey(), null, entry.getValue());
    }
    for (var alias : aliases.entrySet()) {
      lookup = lookup.afterAlias(alias.getKey(), null, alias.getValue());
    }
    for (var key : keys.entrySet()) {
      lookup = lookup.afterKey(key.getKey(), null, key.getValue());
    }
    return lookup;
  }

  CatalogLookup afterCollection(
      String name, @Nullable CollectionEntry before, @Nullable CollectionEntry after) {
    var newNames = names;
    if (before != null && (after == null || !after.uuid().equals(before.uuid()))) {
      newNames = newNames.without(before.uuid());
    }
    if (after != null && !newNames.containsKey(after.uuid())) {
      newNames = newNames.with(after.uuid(), name);
    }
    var newHosts = hosts;
    for (var peer : replicaCounts(after).changesSince(replicaCounts(before))) {
      if (peer.before() == null || peer.after() == null) {
        newHosts = ReplicaIndex.add(newHosts, peer.key(), peer.before() == null ? 1 : -1);
      }
    }
    boolean sameConfig =
        before != null && after != null && Objects.equals(before.config(), after.config());
    long grownBytes = sameConfig ? 0 : sizeOf(after) - sizeOf(before);
    return new CatalogLookup(
        newNames,
        busy.with(name, after != null && after.hasPendingWork() ? after : null),
        newHosts,
        aliases,
        listeners,
        userMetadataBytes + grownBytes);
  }

  private static PersistentMap<Long, Integer> replicaCounts(@Nullable CollectionEntry entry) {
    return entry == null ? PersistentMap.empty() : entry.replicaIndex().replicas();
  }

  CatalogLookup afterAlias(String alias, @Nullable String before, @Nullable String after) {
    var lookup = withEntry(alias, before, after, listeners);
    if (before != null) {
      lookup = lookup.withAliases(before, lookup.aliasesOf(before).without(alias));
    }
    return after == null
        ? lookup
        : lookup.withAliases(after, lookup.aliasesOf(after).with(alias, alias));
  }

  PersistentMap<String, String> aliasesOf(String collection) {
    return aliases.getOrDefault(collection, PersistentMap.empty());
  }

  private CatalogLookup withAliases(String collection, PersistentMap<String, String> changed) {
    return new CatalogLookup(
        names,
        busy,
        hosts,
        aliases.with(collection, changed.isEmpty() ? null : changed),
        listeners,
        userMetadataBytes);
  }

  CatalogLookup afterKey(String key, @Nullable String before, @Nullable String after) {
    return withEntry(key, before, after, ListenerRules.afterKey(listeners, key, after));
  }

  private CatalogLookup withEntry(
      String key, @Nullable String before, @Nullable String after, Set<PeerId> newListeners) {
    long grownBytes = sizeOf(key, after) - sizeOf(key, before);
    return new CatalogLookup(
        names, busy, hosts, aliases, newListeners, userMetadataBytes + grownBytes);
  }

  /**
   * Returns the size of an alias or a cluster metadata key; 0 for a null value, or a key of {@link
   * VolumeRules}.
   */
  private static long sizeOf(String name, @Nullable String value) {
    return value == null || VolumeRules.isOwn(name) ? 0 : sizeOfValue(name) + sizeOfValue(value);
  }

  /** Returns the size of a collection's metadata; 0 if the entry is null. */
  private static long sizeOf(@Nullable CollectionEntry entry) {
    var metadata = entry == null ? null : entry.config().metadata();
    return metadata == null ? 0 : sizeOfValue(metadata);
  }

  private static long sizeOfValue(@Nullable Object value) {
    return VALUE_BYTES
        + switch (value) {
          case String text -> text.length();
          case List<?> list -> list.stream().mapToLong(CatalogLookup::sizeOfValue).sum();
          case Map<?, ?> map ->
              map.entrySet().stream()
                  .mapToLong(
                      member -> sizeOfValue(member.getKey()) + sizeOfValue(member.getValue()))
                  .sum();
          case null, default -> 0;
        };
  }
}
