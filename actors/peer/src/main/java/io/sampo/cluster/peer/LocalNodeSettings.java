package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.runtime.ClockHistory;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Scheduler;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What a node starts with: its settings, and what it needs from its process.
 *
 * @param config the settings that are read by key; no other process may use their storage folder
 * @param optimizers overrides of every collection's optimizer settings
 * @param residency when replicas close
 * @param usage measures this machine's resource usage
 * @param freeForFiles measures the bytes that the page cache may take
 * @param clusterClock adds a monotonic time to the cluster's time and its stored history
 * @param peerIds generates the peer id at the first startup
 * @param scheduler runs all delayed tasks, and is the monotonic clock
 * @param remotes the clients of other clusters, by name
 * @param cluster the settings for distributed mode; empty for a standalone node
 * @param surveyNetwork lets a member that starts standalone ask whether its cluster runs
 * @param metrics the node's instruments
 * @param memory the budget that requests, unapplied writes and indexes reserve from
 * @param configJson serializes a collection's configuration as the REST API does
 */
public record LocalNodeSettings(
    NodeConfig config,
    SnapshotSettings snapshots,
    InferenceSettings inference,
    CollectionDefaults defaults,
    OptimizersConfig optimizers,
    ResidencySettings residency,
    Supplier<ResourceUsage> usage,
    LongSupplier freeForFiles,
    InstantSource clock,
    BiFunction<InstantSource, ClockHistory, ClusterClock> clusterClock,
    Supplier<UUID> uuids,
    LongSupplier peerIds,
    Function<CollectionConfig, byte[]> configJson,
    Scheduler scheduler,
    NodeMetrics metrics,
    MemoryBudget memory,
    Map<String, Remote> remotes,
    Optional<DistributedModeSettings> cluster,
    Supplier<NetworkSettings> surveyNetwork) {

  <T> T get(ConfigKey<T> key) {
    return config.get(key);
  }

  LongSupplier nanoTime() {
    return scheduler::nanoTime;
  }

  Path storagePath() {
    return config.path(StorageKeys.STORAGE_PATH);
  }

  /** Returns the node's disk budget. Keep it: the lookup may read the disk. */
  DiskBudget diskBudget() {
    return DiskBudget.open(storagePath());
  }

  long pageCacheBytes() {
    return get(StorageKeys.PAGE_CACHE_BYTES).orElseGet(freeForFiles::getAsLong);
  }

  long maxCollections() {
    return get(StorageKeys.MAX_COLLECTIONS).orElse(Long.MAX_VALUE);
  }

  /** Returns the threads that seal, merge and vacuum: by default half the CPUs. */
  int backgroundThreads() {
    int budget = get(StorageKeys.OPTIMIZER_CPU_BUDGET);
    int processors = Runtime.getRuntime().availableProcessors();
    return budget > 0 ? budget : Math.max(1, budget == 0 ? processors / 2 : processors + budget);
  }

  /** Returns the threads that build a graph while the node is idle: by default one per CPU. */
  int buildThreads() {
    return get(StorageKeys.OPTIMIZER_CPU_BUDGET) == 0
        ? Runtime.getRuntime().availableProcessors()
        : backgroundThreads();
  }

  ShardTransferSettings transfers() {
    return new ShardTransferSettings(
        get(StorageKeys.MAX_INCOMING_TRANSFERS).orElse(null),
        get(StorageKeys.MAX_OUTGOING_TRANSFERS).orElse(null),
        get(StorageKeys.TRANSFER_METHOD).orElse(null));
  }
}
