package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable version of the catalog: all metadata that the coordinator writes. Versions share
 * their unchanged parts, so applying an event and finding the {@linkplain #changesSince changes}
 * between two versions cost in proportion to what has changed.
 *
 * @param index the number of events applied
 * @param collections the collections by name
 * @param aliases alias to collection name
 * @param keys free-form cluster metadata, with values as JSON text
 * @param outcomes the results of recent commands, for deduplication
 * @param lookup derived from the other components, and not serialized
 */
@JsonIgnoreProperties("lookup")
public record CatalogState(
    long index,
    PersistentMap<String, CollectionEntry> collections,
    PersistentMap<String, String> aliases,
    PersistentMap<String, String> keys,
    RecentCommandOutcomes outcomes,
    CatalogLookup lookup) {
  public static final CatalogState EMPTY =
      new CatalogState(0, Map.of(), Map.of(), Map.of(), RecentCommandOutcomes.NONE);

  /** The metadata keys in which the server stores its own state start with this. */
  public static final String RESERVED_PREFIX = "sampo/";

  public static final String QUOTAS_KEY = RESERVED_PREFIX + "quotas";
  public static final String PEER_ATTRIBUTES_PREFIX = RESERVED_PREFIX + "peer/";
  public static final String DROPPED_PREFIX = RESERVED_PREFIX + "dropped/";
  public static final String DRAIN_PREFIX = RESERVED_PREFIX + "drain/";
  public static final String BACKUP_SCHEDULES_PREFIX = RESERVED_PREFIX + "backups/schedules/";

  public CatalogState {
    // A deserialized state lacks the lookup.
    lookup = lookup == null ? CatalogLookup.of(collections, aliases, keys) : lookup;
  }

  public CatalogState(
      long index,
      Map<String, CollectionEntry> collections,
      Map<String, String> aliases,
      Map<String, String> keys,
      RecentCommandOutcomes outcomes) {
    this(
        index,
        PersistentMap.copyOf(collections),
        PersistentMap.copyOf(aliases),
        PersistentMap.copyOf(keys),
        outcomes,
        CatalogLookup.of(collections, aliases, keys));
  }

  public static boolean isReservedKey(String key) {
    return key.startsWith(RESERVED_PREFIX);
  }

  /** Looks up a collection by name or alias. */
  public Optional<CollectionEntry> resolve(String nameOrAlias) {
    var aliased = aliases.get(nameOrAlias);
    return Optional.ofNullable(collections.get(aliased == null ? nameOrAlias : aliased));
  }

  public Optional<CollectionEntry> collection(UUID uuid) {
    return Optional.ofNullable(lookup.names().get(uuid)).map(collections::get);
  }

  /** Returns the state of a peer's replica of a shard, if it has one. */
  public Optional<ReplicaState> stateAt(PeerId peer, ReplicaId shard) {
    return collection(shard.collection()).flatMap(entry -> entry.stateAt(peer, shard.shard()));
  }

  /** Returns the collections with {@linkplain CollectionEntry#hasPendingWork work}, by name. */
  public Collection<CollectionEntry> busyCollections() {
    return lookup.busy().values();
  }

  /** Returns the peers to which any replica is assigned. */
  public Set<Long> hostingPeers() {
    return lookup.hosts().keySet();
  }

  /** Returns the listener nodes. A peer that has just left may still be among them. */
  public Set<PeerId> listeners() {
    return lookup.listeners();
  }

  /** Estimates the heap that aliases, cluster metadata keys and collection metadata take. */
  public long userMetadataBytes() {
    return lookup.userMetadataBytes();
  }

  /** Returns the collections that differ from another version, by name and deletions first. */
  public List<CollectionChange> changesSince(CatalogState earlier) {
    var deletions = new ArrayList<CollectionChange>();
    var others = new ArrayList<CollectionChange>();
    for (var change : collections.changesSince(earlier.collections)) {
      var before = change.before();
      var after = change.after();
      boolean deleted = before != null && (after == null || !after.uuid().equals(before.uuid()));
      if (deleted) {
        deletions.add(new CollectionChange(before, null));
      }
      if (after != null) {
        others.add(new CollectionChange(deleted ? null : before, after));
      }
    }
    deletions.addAll(others);
    return deletions;
  }

  /** Returns the metadata keys that start with a prefix, in ascending order. */
  public Map<String, String> keysBelow(String prefix) {
    return keys.subMap(prefix, prefix + Character.MAX_VALUE);
  }

  /** Returns the catalog that these events would leave. */
  public CatalogState after(List<CatalogEvent> events) {
    var state = this;
    for (var event : events) {
      state = CatalogStateMachine.evolve(state, event);
    }
    return state;
  }

  CatalogState with(CollectionEntry entry) {
    return withCollection(index + 1, entry.name(), entry);
  }

  CatalogState without(String collection) {
    var state = this;
    for (var alias : lookup.aliasesOf(collection).keySet()) {
      state = state.withAlias(alias, null);
    }
    return state.withCollection(index + 1, collection, null);
  }

  CatalogState withoutPeer(long peer) {
    var state = new CatalogState(index + 1, collections, aliases, keys, outcomes, lookup);
    for (var entry : collections.values()) {
      if (entry.isOn(peer)) {
        state = state.withCollection(index + 1, entry.name(), entry.withoutPeer(peer));
      }
    }
    return state;
  }

  private CatalogState withCollection(long newIndex, String name, @Nullable CollectionEntry entry) {
    return new CatalogState(
        newIndex,
        collections.with(name, entry),
        aliases,
        keys,
        outcomes,
        lookup.afterCollection(name, collections.get(name), entry));
  }

  /** Points an alias at a collection, or removes it if that is null. */
  CatalogState withAlias(String alias, @Nullable String collection) {
    return new CatalogState(
        index + 1,
        collections,
        aliases.with(alias, collection),
        keys,
        outcomes,
        lookup.afterAlias(alias, aliases.get(alias), collection));
  }

  /** Sets a cluster metadata key, or removes it if the value is null. */
  CatalogState withKey(String key, @Nullable String json) {
    return new CatalogState(
        index + 1,
        collections,
        aliases,
        keys.with(key, json),
        outcomes,
        lookup.afterKey(key, keys.get(key), json));
  }

  /** Sets the index, for an event that consists of several updates. */
  CatalogState withIndex(long changed) {
    return new CatalogState(changed, collections, aliases, keys, outcomes, lookup);
  }

  CatalogState withOutcomes(RecentCommandOutcomes changed) {
    return new CatalogState(index, collections, aliases, keys, changed, lookup);
  }

  /** As {@link #resolve}, but throws a {@link RejectedException} if there is no such collection. */
  public CollectionEntry require(String nameOrAlias) {
    return resolve(nameOrAlias)
        .orElseThrow(() -> new RejectedException(Rejection.NotFound.collection(nameOrAlias)));
  }

  /** Returns a shard's collection, unless either is gone. */
  public Optional<CollectionEntry> collectionWith(ReplicaId shard) {
    return collection(shard.collection()).filter(entry -> entry.hasShard(shard.shard()));
  }

  public boolean hasShard(ReplicaId shard) {
    return collectionWith(shard).isPresent();
  }

  /** As {@link CollectionEntry#holders}; none if the collection is gone. */
  public Stream<PeerId> holders(ReplicaId shard, Predicate<ReplicaState> states) {
    return collectionWith(shard).stream().flatMap(entry -> entry.holders(shard.shard(), states));
  }

  /** Returns a shard's collection, or throws a {@link RejectedException} if either is gone. */
  public CollectionEntry require(ReplicaId shard) {
    return collectionWith(shard)
        .orElseThrow(
            () -> RejectedException.notFound("Shard %s does not exist".formatted(shard.shard())));
  }

  /** Decodes a metadata key. Ignores an invalid value, which earlier releases let clients store. */
  public <T> Optional<T> value(String key, Class<T> type) {
    try {
      return Optional.ofNullable(keys.get(key))
          .map(json -> CatalogCodec.read(json.getBytes(StandardCharsets.UTF_8), type));
    } catch (UncheckedIOException _) {
      return Optional.empty();
    }
  }
}
