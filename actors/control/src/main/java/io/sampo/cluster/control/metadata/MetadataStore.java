package io.sampo.cluster.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.util.RawValue;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.PersistentMap;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.catalog.ShardEpochs;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Persists the cluster state incrementally. It shares the Raft log's store under its own key
 * prefix.
 *
 * <pre>
 * c c name  → collection     c a alias → collection name     c k key → JSON     c h → the rest
 * c j → the {@link JoiningPeerInitialState} of a peer that joined
 * c s collection id, shard → a shard of a split collection
 * </pre>
 *
 * <p>A collection that outgrows {@value #MAX_INLINE_SHARDS} shards is split at its next change, so
 * that a change rewrites only the shards that it affects. Its own record then starts with a marker
 * that is not JSON: an older release fails to read it, instead of taking it for a collection
 * without shards.
 */
public final class MetadataStore {
  private static final byte PREFIX = 'c';
  private static final byte COLLECTION = 'c';
  private static final byte SHARD = 's';
  private static final byte ALIAS = 'a';
  private static final byte KEY = 'k';
  private static final byte[] HEAD = {PREFIX, 'h'};
  private static final byte[] ADMISSION = {PREFIX, 'j'};

  private static final byte SPLIT_MARKER = '#';

  /**
   * The most shards that a collection's own record holds. This many take about as many bytes as the
   * results of recent commands, which every change rewrites anyway. Splitting a smaller collection
   * would save little.
   */
  static final int MAX_INLINE_SHARDS = 64;

  private final KeyValueStore store;

  /** The ids of the collections whose shards have their own records. */
  private final Set<UUID> split = new HashSet<>();

  /**
   * Caches the JSON of recent command results. Each log entry adds only one result, so the others
   * need not be serialized again.
   */
  private IdentityHashMap<RecentCommandOutcomes.Known, RawValue> savedOutcomes =
      new IdentityHashMap<>();

  /**
   * The small, frequently changing part of the cluster state, which is stored under a single key.
   *
   * @param applied the index of the last log entry reflected in the store
   */
  private record Head(
      long applied,
      long index,
      RecentCommandOutcomes outcomes,
      PeerRegistry peers,
      PekkoClusterGeneration formation,
      CoordinatorJournalState journal) {}

  /** The same JSON as {@link Head}, but with the recent command results already serialized. */
  private record WrittenHead(
      long applied,
      long index,
      WrittenOutcomes outcomes,
      PeerRegistry peers,
      PekkoClusterGeneration formation,
      CoordinatorJournalState journal) {}

  private record WrittenOutcomes(List<RawValue> latest) {}

  /** The record of one shard of a split collection. */
  private record StoredShard(
      Map<Long, ReplicaState> replicas, @Nullable ShardKey key, @Nullable ShardEpochs epochs) {}

  /** The persisted state and the index of the last log entry that it reflects. */
  public record Stored(long applied, ClusterState state) {}

  public MetadataStore(KeyValueStore store) {
    this.store = store;
  }

  /**
   * Loads the persisted state, which is empty at the first startup. Must precede {@link #save}.
   * Does not decode the catalog again if it is still at the index of {@code known}.
   */
  Stored load(CatalogState known) {
    var bytes = store.get(HEAD);
    if (bytes == null) {
      return new Stored(0, ClusterState.EMPTY);
    }
    var head = RaftLogEntryCodec.read(bytes, Head.class);
    var catalog =
        head.index() > 0 && head.index() == known.index() ? reuse(known) : readCatalog(head);
    return new Stored(
        head.applied(), new ClusterState(catalog, head.peers(), head.formation(), head.journal()));
  }

  private CatalogState readCatalog(Head head) {
    return new CatalogState(
        head.index(),
        map(COLLECTION, this::readCollection),
        map(ALIAS, value -> new String(value, UTF_8)),
        map(KEY, value -> new String(value, UTF_8)),
        head.outcomes());
  }

  private CatalogState reuse(CatalogState known) {
    var prefix = key(SHARD, "");
    store.scan(
        prefix,
        (key, _) ->
            split.add(
                UUID.fromString(
                    new String(
                        key, prefix.length, key.length - prefix.length - Integer.BYTES, UTF_8))));
    return known;
  }

  private CollectionEntry readCollection(byte[] value) {
    if (value[0] != SPLIT_MARKER) {
      return RaftLogEntryCodec.read(value, CollectionEntry.class);
    }
    var header =
        RaftLogEntryCodec.read(Arrays.copyOfRange(value, 1, value.length), CollectionEntry.class);
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    var shardsByKey = new HashMap<ShardKey, List<Integer>>();
    var epochs = new TreeMap<Integer, ShardEpochs>();
    var prefix = shardPrefix(header.uuid());
    store.scan(
        prefix,
        (key, bytes) -> {
          int id = ByteBuffer.wrap(key).getInt(prefix.length);
          var shard = RaftLogEntryCodec.read(bytes, StoredShard.class);
          shards.put(id, shard.replicas());
          if (shard.key() != null) {
            shardsByKey.computeIfAbsent(shard.key(), _ -> new ArrayList<>()).add(id);
          }
          if (shard.epochs() != null) {
            epochs.put(id, shard.epochs());
          }
        });
    var keys = new ArrayList<ShardKeyEntry>();
    shardsByKey.forEach((key, ids) -> keys.add(new ShardKeyEntry(key, ids)));
    split.add(header.uuid());
    return header.withShardData(shards, keys, epochs);
  }

  /** Loads the state that this peer acts on, which hides entries from before its admission. */
  Stored loadVisible() {
    var stored = load(CatalogState.EMPTY);
    return admission()
        .map(joined -> new Stored(stored.applied(), joined.visible(stored.state())))
        .orElse(stored);
  }

  /** Durably replaces the stored state with the member id and peer list received on joining. */
  public void admit(JoiningPeerInitialState admission) {
    var changes = new KeyValueBatch();
    store.scan(new byte[] {PREFIX}, (key, _) -> changes.delete(key));
    store.write(
        changes.put(ADMISSION, RaftLogEntryCodec.bytes(admission, JoiningPeerInitialState.class)),
        true);
  }

  /** Returns the member id and peer list received on joining; empty on the cluster's first peer. */
  Optional<JoiningPeerInitialState> admission() {
    return Optional.ofNullable(store.get(ADMISSION))
        .map(bytes -> RaftLogEntryCodec.read(bytes, JoiningPeerInitialState.class));
  }

  /**
   * Durably stores the changes from {@code before} to {@code after}. The log cannot stand in for
   * that: a peer without a majority does not replay it, and {@code --reinit} discards it.
   */
  public void save(ClusterState before, ClusterState after, long applied) {
    var changes = new KeyValueBatch();
    var old = before.catalog();
    var now = after.catalog();
    var collections = now.changesSince(old);
    collections.forEach(collection -> writeCollection(collection, changes));
    writeTexts(ALIAS, now.aliases().changesSince(old.aliases()), changes);
    writeTexts(KEY, now.keys().changesSince(old.keys()), changes);

    var head =
        new WrittenHead(
            applied,
            now.index(),
            written(now.outcomes()),
            after.peers(),
            after.formation(),
            after.journal());
    changes.put(HEAD, RaftLogEntryCodec.bytes(head, WrittenHead.class));
    store.write(changes, true);
    for (var change : collections) {
      if (change.after() == null) {
        split.remove(change.entry().uuid());
      } else if (isSplit(change.entry())) {
        split.add(change.entry().uuid());
      }
    }
  }

  private boolean isSplit(CollectionEntry entry) {
    return entry.shards().size() > MAX_INLINE_SHARDS || split.contains(entry.uuid());
  }

  private void writeCollection(CollectionChange change, KeyValueBatch batch) {
    var entry = change.entry();
    var key = key(COLLECTION, entry.name());
    boolean wasSplit = split.contains(entry.uuid());
    if (change.after() == null) {
      batch.delete(key);
      if (wasSplit) {
        entry.shardIds().forEach(shard -> batch.delete(shardKey(entry, shard)));
      }
    } else if (!isSplit(entry)) {
      batch.put(key, RaftLogEntryCodec.bytes(entry, CollectionEntry.class));
    } else {
      if (!wasSplit || change.affects(MetadataStore::header)) {
        var json = RaftLogEntryCodec.bytes(header(entry), CollectionEntry.class);
        batch.put(key, new ByteWriter().int8(SPLIT_MARKER).raw(json).toBytes());
      }
      (wasSplit ? change.shards() : entry.shardIds())
          .forEach(shard -> writeShard(entry, shard, batch));
    }
  }

  private static CollectionEntry header(CollectionEntry entry) {
    return entry.withShardData(Map.of(), List.of(), Map.of());
  }

  private static void writeShard(CollectionEntry entry, ShardId shard, KeyValueBatch batch) {
    var replicas = entry.shards().get(shard.value());
    if (replicas == null) {
      batch.delete(shardKey(entry, shard));
      return;
    }
    var stored =
        new StoredShard(
            replicas, entry.keyOf(shard).orElse(null), entry.epochs().get(shard.value()));
    batch.put(shardKey(entry, shard), RaftLogEntryCodec.bytes(stored, StoredShard.class));
  }

  private static byte[] shardPrefix(UUID collection) {
    return key(SHARD, collection.toString());
  }

  private static byte[] shardKey(CollectionEntry entry, ShardId shard) {
    return new ByteWriter().raw(shardPrefix(entry.uuid())).int32(shard.value()).toBytes();
  }

  private WrittenOutcomes written(RecentCommandOutcomes outcomes) {
    var before = savedOutcomes;
    savedOutcomes = new IdentityHashMap<>(outcomes.latest().size());
    var latest = new ArrayList<RawValue>();
    for (var known : outcomes.latest()) {
      var json = before.get(known);
      if (json == null) {
        json =
            new RawValue(
                new String(
                    RaftLogEntryCodec.bytes(known, RecentCommandOutcomes.Known.class), UTF_8));
      }
      savedOutcomes.put(known, json);
      latest.add(json);
    }
    return new WrittenOutcomes(latest);
  }

  private static void writeTexts(
      byte kind, List<PersistentMap.Change<String, String>> changes, KeyValueBatch batch) {
    for (var change : changes) {
      var value = change.after();
      if (value == null) {
        batch.delete(key(kind, change.key()));
      } else {
        batch.put(key(kind, change.key()), value.getBytes(UTF_8));
      }
    }
  }

  private <T> SortedMap<String, T> map(byte kind, Function<byte[], T> read) {
    var map = new TreeMap<String, T>();
    var prefix = key(kind, "");
    store.scan(
        prefix,
        (key, value) ->
            map.put(
                new String(Arrays.copyOfRange(key, prefix.length, key.length), UTF_8),
                read.apply(value)));
    return map;
  }

  private static byte[] key(byte kind, String name) {
    return new ByteWriter().int8(PREFIX).int8(kind).raw(name.getBytes(UTF_8)).toBytes();
  }
}
