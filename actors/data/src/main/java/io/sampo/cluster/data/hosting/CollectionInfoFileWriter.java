package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * #KEY_MAPPING} with custom sharding, and {@value #REPLICA_STATE} per shard. They have no effect on
 * the shards that are served, and may lag; a write failure only logs a warning. Files are written
 * only into existing folders, so that deleted ones are not recreated. Code that moves or deletes
 * such a folder must hold this object's monitor. Thread-safe.
 */
public final class CollectionInfoFileWriter {
  public static final String CONFIG = "config.json";
  public static final String KEY_MAPPING = "shard_key_mapping.json";
  static final String REPLICA_STATE = "replica_state.json";

  private static final Logger LOG = LoggerFactory.getLogger(CollectionInfoFileWriter.class);

  /** A longer list of shard keys is not rewritten at once for each new key. */
  static final int MAX_KEYS_WRITTEN_AT_ONCE = 100;

  /** The delay of such a list per key, which keeps the cost per second constant. */
  private static final Duration DELAY_PER_KEY = Duration.ofMillis(5);

  private final Disk disk;
  private final ShardFolders folders;
  private final PeerId self;
  private final Function<CollectionConfig, byte[]> configJson;
  private final Supplier<CatalogState> latest;
  private final Executor executor;
  private final Scheduler scheduler;
  private final AtomicBoolean waiting = new AtomicBoolean();

  /**
   * The shards whose files, or whose collection's files, may be outdated. Guarded by {@code this}.
   */
  private final PendingShards pending = new PendingShards(this::affectedShards);

  /** The collections whose list of shard keys will be written later. Guarded likewise. */
  private final Set<UUID> delayed = new HashSet<>();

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
      Executor executor,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.disk = disk;
    this.folders = folders;
    this.self = self;
    this.configJson = configJson;
    this.latest = latest;
    this.executor = executor;
    pending.skipTo(latest.get()); // those of a stored shard are checked when it opens
  }

  /** Schedules a write of the changed files. Calls made before that write starts are coalesced. */
  public void refresh() {
    if (waiting.compareAndSet(false, true)) {
      try {
        executor.execute(() -> {
          waiting.set(false);
          write();
        });
      } catch (RejectedExecutionException _) {
        LOG.debug("Not updating the info files because the node is stopping");
      }
    }
  }

  /** Schedules a write of the files of a replica that has opened. */
  public void refresh(ReplicaId id) {
    synchronized (this) {
      pending.add(id);
    }
    refresh();
  }

  /** Returns the changed shards, or any one if only the collection's own files have changed. */
  private List<ShardId> affectedShards(CollectionChange change) {
    var shards = change.shards();
    var all = change.entry().shards();
    return shards.isEmpty() && !all.isEmpty() ? List.of(new ShardId(all.lastKey())) : shards;
  }

  private synchronized void write() {
    pending.follow(latest.get());
    for (var entry : pending.collections()) {
      var shards = pending.take(entry);
      if (!entry.isOn(self.value())) {
        continue; // the collection has no local folder
      }
      boolean complete =
          put(folders.of(entry).resolve(CONFIG), () -> configJson.apply(entry.config()));
      if (entry.keys().size() > MAX_KEYS_WRITTEN_AT_ONCE) {
        writeKeysLater(entry);
      } else if (entry.isKeyed()) {
        complete &= writeKeys(entry);
      }
      for (var shard : shards) {
        if (!writeReplicaStates(entry, shard) || !complete) {
          pending.add(entry.replica(shard));
        }
      }
    }
  }

  private boolean writeReplicaStates(CollectionEntry entry, ShardId shard) {
    var replicas = entry.shards().get(shard.value());
    return replicas == null
        || put(folders.of(entry, shard).resolve(REPLICA_STATE), () -> json(replicas));
  }

  private void writeKeysLater(CollectionEntry entry) {
    var collection = entry.uuid();
    if (delayed.add(collection)) {
      scheduler.later(
          DELAY_PER_KEY.multipliedBy(entry.keys().size()),
          executor,
          () -> writeDelayedKeys(collection));
    }
  }

  private synchronized void writeDelayedKeys(UUID collection) {
    delayed.remove(collection);
    latest
        .get()
        .collection(collection)
        .filter(entry -> entry.isOn(self.value()))
        .ifPresent(this::writeKeys);
  }

  private boolean writeKeys(CollectionEntry entry) {
    return put(folders.of(entry).resolve(KEY_MAPPING), () -> json(entry.keys()));
  }

  /**
   * Writes a file if it has changed, and returns false if that has failed. It skips a missing
   * folder, whose files are written once its replica opens.
   */
  private boolean put(Path file, Supplier<byte[]> content) {
    if (!disk.exists(Objects.requireNonNull(file.getParent()))) {
      return true;
    }
    try {
      var bytes = content.get();
      if (!disk.exists(file) || !Arrays.equals(disk.read(file), bytes)) {
        disk.replaceWithoutSync(file, bytes);
      }
      return true;
    } catch (StorageException e) {
      LOG.warn("Cannot write {}: {}", file, e.failure().describe());
      return false;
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
            .map(entry -> {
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
    return JsonMappers.bytes(JsonMappers.PLAIN.writer(), value);
  }
}
