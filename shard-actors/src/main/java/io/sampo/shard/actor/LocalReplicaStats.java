package io.sampo.shard.actor;

import io.sampo.shard.handle.ReplicaStats;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.SchemaSource;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.shard.residency.SettingsHash;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes a local replica from its engine or its summary, on the caller's thread. The host's
 * thread sets the settings that the replica must have.
 */
final class LocalReplicaStats implements ReplicaStats {
  private final ReplicaId id;
  private final ResidentEngine engine;
  private final UpdateQueue queue;
  private final SchemaSource schemas;

  /** The {@link SettingsHash} that the closed replica must have. */
  private volatile long wantedSettings;

  LocalReplicaStats(ReplicaId id, ResidentEngine engine, UpdateQueue queue, SchemaSource schemas) {
    this.id = id;
    this.engine = engine;
    this.queue = queue;
    this.schemas = schemas;
  }

  void requireSettings(long hash) {
    wantedSettings = hash;
  }

  Optional<ShardSchema> wantedSchema() {
    return schemas.of(id.collection());
  }

  @Override
  public boolean isOutdated() {
    return engine.describe(
        open -> differs(open.schema()) || open.isBuildingIndexes(),
        summary -> summary.settings() != wantedSettings || differs(summary.schema()));
  }

  private boolean differs(ShardSchema applied) {
    return wantedSchema().filter(wanted -> !wanted.isMetBy(applied)).isPresent();
  }

  @Override
  public ShardInfo info() {
    return engine.describe(ShardEngine::info, ReplicaSummary::info);
  }

  @Override
  public ShardStatusAndSize summary() {
    return engine.describe(ShardEngine::summary, ReplicaSummary::size);
  }

  @Override
  public ShardStats engine() {
    return engine.stats();
  }

  @Override
  public ShardStats.Tombstones tombstones() {
    return engine.describe(ShardEngine::tombstones, ReplicaSummary::tombstones);
  }

  @Override
  public List<ShardComponentMemoryUsage> memoryUsage() {
    return engine.describe(ShardEngine::memoryUsage, ReplicaSummary::memoryUsage);
  }

  @Override
  public Map<JsonPath, String> failedIndexes() {
    return engine.describe(ShardEngine::failedIndexes, _ -> Map.of());
  }

  @Override
  public long searchedBytes() {
    return engine.searchedBytes();
  }

  @Override
  public int pendingUpdates() {
    return queue.size() + engine.backlog();
  }

  @Override
  public OptionalLong earliestDatetimeMicros() {
    var summary = engine.gate().summary();
    return summary == null || summary.earliestDatetimeMicros() == Long.MAX_VALUE
        ? OptionalLong.empty()
        : OptionalLong.of(summary.earliestDatetimeMicros());
  }
}
