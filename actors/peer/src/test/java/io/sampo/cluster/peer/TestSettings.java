package io.sampo.cluster.peer;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.WalConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToLongFunction;

/** The settings of a node that runs in a test's process. Any key can be given another value. */
final class TestSettings {
  private NodeConfig config;
  private Optional<BucketSettings> bucket = Optional.empty();
  private ToLongFunction<Path> archiveRoom = SnapshotSettings.FREE_SPACE;
  private ResidencySettings residency = ResidencySettings.UNLIMITED;
  private InstantSource clock = InstantSource.system();
  private TestInstruments instruments = new TestInstruments();
  private OptimizersConfig optimizers = OptimizersConfig.UNSET;
  private Optional<DistributedModeSettings> cluster = Optional.empty();

  /** Starts with a standalone node that has few threads and never closes a replica. */
  TestSettings(Path storage) {
    config =
        NodeConfig.DEFAULTS
            .with(StorageKeys.STORAGE_PATH, storage.toString())
            .with(StorageKeys.SNAPSHOTS_PATH, storage.resolve("snapshots").toString())
            .with(StorageKeys.SEARCH_TIMEOUT, Duration.ofSeconds(10))
            .with(StorageKeys.SEARCH_THREADS, 1)
            // Otherwise a test that moves the clock would meet a vacuum by chance.
            .with(StorageKeys.ERASURE_LIMIT, Duration.ofSeconds(Integer.MAX_VALUE))
            .with(StorageKeys.OPTIMIZER_CPU_BUDGET, 1)
            .with(ClusterKeys.RECOVERY_RETENTION, Duration.ofSeconds(2))
            .with(ClusterKeys.SILENCE_LIMIT, Duration.ofSeconds(2));
  }

  <T> TestSettings with(ConfigKey<T> key, T value) {
    config = config.with(key, value);
    return this;
  }

  TestSettings bucket(Optional<BucketSettings> bucket) {
    this.bucket = bucket;
    return this;
  }

  TestSettings archiveRoom(ToLongFunction<Path> archiveRoom) {
    this.archiveRoom = archiveRoom;
    return this;
  }

  TestSettings residency(ResidencySettings residency) {
    this.residency = residency;
    return this;
  }

  TestSettings flushInterval(Duration interval) {
    optimizers =
        new OptimizersConfig(null, null, null, null, null, null, interval.toSeconds(), null, null);
    return this;
  }

  TestSettings clock(InstantSource clock) {
    this.clock = clock;
    return this;
  }

  TestSettings instruments(TestInstruments instruments) {
    this.instruments = instruments;
    return this;
  }

  TestSettings cluster(DistributedModeSettings cluster) {
    this.cluster = Optional.of(cluster);
    return with(ClusterKeys.ENABLED, true);
  }

  LocalNodeSettings build(long peerId) {
    return new LocalNodeSettings(
        config,
        new SnapshotSettings(config, bucket, HttpConnector.DEFAULT, archiveRoom),
        new InferenceSettings(Optional.empty(), List.of(), 0, HttpConnector.DEFAULT),
        new CollectionDefaults(
            null,
            1,
            null,
            1,
            true,
            null,
            null,
            null,
            HnswConfig.DEFAULTS,
            OptimizersConfig.DEFAULTS,
            WalConfig.DEFAULTS,
            null,
            null),
        optimizers,
        residency,
        () -> ResourceUsage.UNKNOWN,
        () -> Long.MAX_VALUE / 2,
        clock,
        // Tests let time pass by moving the clock, unless they ask for a step.
        (time, history) ->
            new ClusterClock(
                time,
                clock instanceof SteppingClock stepping ? stepping::monotonicMillis : time::millis,
                history),
        UUID::randomUUID,
        () -> peerId,
        collection -> collection.toString().getBytes(StandardCharsets.UTF_8),
        SystemScheduler.INSTANCE,
        new NodeMetrics(instruments),
        MemoryBudget.unlimited(),
        Map.of(),
        cluster,
        () -> TestPeer.settings(0));
  }
}
