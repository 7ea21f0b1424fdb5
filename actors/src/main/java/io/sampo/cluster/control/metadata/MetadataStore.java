package io.sampo.cluster.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.util.RawValue;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Persists the cluster state incrementally. It shares the Raft log's store under its own key
 * prefix, so the log's next fsync also makes it durable.
 *
 * <pre>
 * c c name  → collection     c a alias → collection name     c k key → JSON     c h → the rest
 * c j → the {@link JoiningPeerInitialState} of a peer that joined
 * </pre>
 */
public final class MetadataStore {
  private static final byte PREFIX = 'c';
  private static final byte COLLECTION = 'c';
  private static final byte ALIAS = 'a';
  private static final byte KEY = 'k';
  private static final byte[] HEAD = {PREFIX, 'h'};
  private static final byte[] ADMISSION = {PREFIX, 'j'};

  private final KeyValueStore store;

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

  /** The persisted state and the index of the last log entry that it reflects. */
  public record Stored(long applied, ClusterState state) {}

  public MetadataStore(KeyValueStore store) {
    this.store = store;
  }

  /** Loads the persisted state, which is empty at the first startup. */
  public Stored load() {
    var bytes = store.get(HEAD);
    if (bytes == null) {
      return new Stored(0, ClusterState.EMPTY);
    }
    var head = RaftLogEntryCodec.read(bytes, Head.class);
    var catalog =
        new CatalogState(
            head.index(),
            map(COLLECTION, value -> RaftLogEntryCodec.read(value, CollectionEntry.class)),
            map(ALIAS, value -> new String(value, UTF_8)),
            map(KEY, value -> new String(value, UTF_8)),
            head.outcomes());
    return new Stored(
        head.applied(), new ClusterState(catalog, head.peers(), head.formation(), head.journal()));
  }

  /** Loads only the peer registry, without reading any collection. */
  public PeerRegistry peers() {
    var bytes = store.get(HEAD);
    var peers =
        bytes == null ? PeerRegistry.NONE : RaftLogEntryCodec.read(bytes, Head.class).peers();
    return admission().map(joined -> joined.visible(ClusterState.of(peers)).peers()).orElse(peers);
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
   * Stores the changes from {@code before} to {@code after}. Most writes are not fsynced, because
   * the log restores them. Changes to collections with fencing tokens are: a replica that has
   * enforced a token must still know it after a power failure.
   */
  public void save(ClusterState before, ClusterState after, long applied) {
    var changes = new KeyValueBatch();
    var old = before.catalog();
    var now = after.catalog();
    differences(
        changes,
        COLLECTION,
        old.collections(),
        now.collections(),
        entry -> RaftLogEntryCodec.bytes(entry, CollectionEntry.class));
    differences(changes, ALIAS, old.aliases(), now.aliases(), MetadataStore::text);
    differences(changes, KEY, old.keys(), now.keys(), MetadataStore::text);
    var head =
        new WrittenHead(
            applied,
            now.index(),
            written(now.outcomes()),
            after.peers(),
            after.formation(),
            after.journal());
    changes.put(HEAD, RaftLogEntryCodec.bytes(head, WrittenHead.class));
    store.write(changes, changesFencedCollection(old, now));
  }

  private static boolean changesFencedCollection(CatalogState old, CatalogState now) {
    return old.index() != now.index()
        && now.collections().values().stream()
            .anyMatch(
                entry ->
                    !entry.epochs().isEmpty()
                        && !entry.equals(old.collections().get(entry.name())));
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

  private static <T> void differences(
      KeyValueBatch changes,
      byte kind,
      Map<String, T> before,
      Map<String, T> after,
      Function<T, byte[]> form) {
    after.forEach(
        (name, value) -> {
          if (!value.equals(before.get(name))) {
            changes.put(key(kind, name), form.apply(value));
          }
        });
    before.forEach(
        (name, _) -> {
          if (!after.containsKey(name)) {
            changes.delete(key(kind, name));
          }
        });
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
    var text = text(name);
    var key = new byte[2 + text.length];
    key[0] = PREFIX;
    key[1] = kind;
    System.arraycopy(text, 0, key, 2, text.length);
    return key;
  }

  private static byte[] text(String text) {
    return text.getBytes(UTF_8);
  }
}
