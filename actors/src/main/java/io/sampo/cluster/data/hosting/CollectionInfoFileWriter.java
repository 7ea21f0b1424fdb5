package io.sampo.cluster.data.hosting;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes informational JSON files for operators: {@value #CONFIG} per collection, {@value
 * #KEY_MAPPING} with custom sharding, and {@value #REPLICA_STATE} per shard. They are never read
 * back and may lag briefly; a write failure only logs a warning. Files are written only into
 * existing folders, so that deleted ones are not recreated. Thread-safe.
 */
public final class CollectionInfoFileWriter {
  static final String CONFIG = "config.json";
  static final String KEY_MAPPING = "shard_key_mapping.json";
  static final String REPLICA_STATE = "replica_state.json";

  private static final Logger LOG = LoggerFactory.getLogger(CollectionInfoFileWriter.class);
  private static final ObjectMapper JSON = JsonMapper.builder().build();

  private final Disk disk;
  private final ShardFolders folders;
  private final PeerId self;
  private final Function<CollectionConfig, byte[]> configJson;
  private final Supplier<CatalogState> latest;
  private final Executor executor;
  private final AtomicBoolean waiting = new AtomicBoolean();

  /** The value last written to each file, to skip unchanged ones. Guarded by {@code this}. */
  private final Map<Path, Object> written = new HashMap<>();

  /**
   * Creates the writer without writing anything.
   *
   * @param configJson serializes a configuration as the REST API does
   * @param executor runs the file writes
   */
  public CollectionInfoFileWriter(
      Disk disk,
      ShardFolders folders,
      PeerId self,
      Function<CollectionConfig, byte[]> configJson,
      Supplier<CatalogState> latest,
      Executor executor) {
    this.disk = disk;
    this.folders = folders;
    this.self = self;
    this.configJson = configJson;
    this.latest = latest;
    this.executor = executor;
  }

  /** Schedules a write of the changed files. Calls made before that write starts are coalesced. */
  public void refresh() {
    if (waiting.compareAndSet(false, true)) {
      try {
        executor.execute(
            () -> {
              waiting.set(false);
              write(latest.get());
            });
      } catch (RejectedExecutionException _) {
        LOG.debug("Not updating the info files because the node is stopping");
      }
    }
  }

  ReplicaMarkers markers() {
    return new ReplicaMarkers(disk, folders, self, latest);
  }

  /**
   * Marks a shard folder as owned by the collection. Holds the lock, so that removing another shard
   * cannot delete the parent folder meanwhile.
   */
  synchronized void claim(Path shard, UUID collection) {
    new ShardFolderOwnerMarker(disk, folders).claim(shard, collection);
    written.remove(shard.resolve(REPLICA_STATE));
  }

  /**
   * Removes a shard's folder, and also the collection's folder if no other shard remains in it. The
   * lock excludes concurrent file writes.
   */
  synchronized void remove(Path shard) {
    disk.delete(shard);
    written.remove(shard.resolve(REPLICA_STATE));
    var collection = Objects.requireNonNull(shard.getParent());
    if (disk.list(collection).stream().allMatch(CollectionInfoFileWriter::isOfCollection)) {
      disk.delete(collection);
      written.remove(collection.resolve(CONFIG));
      written.remove(collection.resolve(KEY_MAPPING));
    }
  }

  private static boolean isOfCollection(String file) {
    return file.startsWith(CONFIG) || file.startsWith(KEY_MAPPING);
  }

  private synchronized void write(CatalogState state) {
    for (var entry : state.collections().values()) {
      if (!entry.isOn(self.value())) {
        continue; // the collection has no local folder
      }
      for (var shard : entry.shardIds()) {
        var replicas = entry.shards().getOrDefault(shard.value(), Map.of());
        put(folders.of(entry, shard).resolve(REPLICA_STATE), replicas, () -> json(replicas));
      }
      put(
          folders.of(entry).resolve(CONFIG),
          entry.config(),
          () -> configJson.apply(entry.config()));
      if (entry.isKeyed()) {
        put(folders.of(entry).resolve(KEY_MAPPING), entry.keys(), () -> json(entry.keys()));
      }
    }
  }

  private void put(Path file, Object value, Supplier<byte[]> content) {
    if (value.equals(written.get(file)) || !disk.exists(Objects.requireNonNull(file.getParent()))) {
      return;
    }
    try {
      disk.replaceWithoutSync(file, content.get());
      written.put(file, value);
    } catch (StorageException e) {
      LOG.warn("Cannot write {}: {}", file, e.failure().describe());
    }
  }

  /** Builds {@code replica_state.json} with the same fields and order as Qdrant. */
  private byte[] json(Map<Long, ReplicaState> replicas) {
    var peers = new TreeMap<Long, String>();
    replicas.forEach((peer, state) -> peers.put(peer, state.label()));
    var members = new LinkedHashMap<String, Object>();
    members.put("is_local", replicas.containsKey(self.value()));
    members.put("this_peer_id", self.value());
    members.put("peers", peers);
    return bytes(members);
  }

  private static byte[] json(List<ShardKeyEntry> keys) {
    return bytes(
        keys.stream()
            .map(
                entry -> {
                  var members = new LinkedHashMap<String, Object>();
                  members.put("key", plain(entry.key()));
                  members.put("shard_ids", entry.shards());
                  return members;
                })
            .toList());
  }

  private static Object plain(ShardKey key) {
    return switch (key) {
      case ShardKey.Name(var word) -> word;
      case ShardKey.Num(var number) -> new BigInteger(Long.toUnsignedString(number));
    };
  }

  private static byte[] bytes(Object value) {
    try {
      return JSON.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a copy that has no JSON form: " + value, e);
    }
  }
}
