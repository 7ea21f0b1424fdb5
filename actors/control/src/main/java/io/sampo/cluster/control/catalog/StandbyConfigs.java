package io.sampo.cluster.control.catalog;

import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.schema.CollectionSettings;
import io.sampo.storage.schema.VectorVersions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** Derives the configuration of a standby's collection from its source's. */
public final class StandbyConfigs {
  private StandbyConfigs() {}

  /** Returns the configuration for a new copy in a cluster of this many peers. */
  public static CollectionConfig initial(CollectionConfig source, int peers) {
    var params = source.params();
    int replicas = Math.min(params.replicationFactor(), peers);
    return combine(
        source,
        withReplication(
            params, params, replicas, Math.min(params.writeConsistencyFactor(), replicas)),
        source.settings().minInSync() > replicas ? replicas : ownMinInSync(source));
  }

  /** Returns the source's configuration, except for what depends on the size of a cluster. */
  public static CollectionConfig mirrored(CollectionConfig source, CollectionConfig own) {
    var params = own.params();
    return combine(
            source,
            withReplication(
                source.params(),
                params,
                params.replicationFactor(),
                params.writeConsistencyFactor()),
            ownMinInSync(own))
        .withVersions(own.versions());
  }

  /** Returns 0 unless a client has set it. */
  private static int ownMinInSync(CollectionConfig config) {
    return config.settings().values().containsKey(CollectionSetting.MIN_IN_SYNC.key())
        ? config.settings().minInSync()
        : 0;
  }

  private static CollectionParams withReplication(
      CollectionParams source, CollectionParams own, int replicas, int writeFactor) {
    return new CollectionParams(
        source.vectors(),
        source.sparseVectors(),
        own.shardNumber(),
        source.shardingMethod(),
        replicas,
        writeFactor,
        own.readFanOutFactor(),
        own.readFanOutDelayMs(),
        source.onDiskPayload(),
        source.payloadMemory(),
        source.idTracker(),
        source.createdMicros(),
        own.factorSource());
  }

  private static CollectionConfig combine(
      CollectionConfig source, CollectionParams params, int minInSync) {
    var key = CollectionSetting.MIN_IN_SYNC.key();
    var settings = new HashMap<>(source.settings().values());
    var metadata = new LinkedHashMap<String, @Nullable Object>();
    if (source.metadata() != null) {
      metadata.putAll(source.metadata());
    }
    if (minInSync > 0) {
      settings.put(key, minInSync);
      metadata.put(key, (long) minInSync);
    } else if (settings.remove(key) != null) {
      metadata.remove(key);
    }
    return new CollectionConfig(
        params,
        source.hnsw(),
        source.optimizers(),
        source.wal(),
        source.quantization(),
        source.strictMode(),
        metadata.isEmpty() && source.metadata() == null ? null : metadata,
        source.rescoring(),
        new CollectionSettings(settings),
        VectorVersions.NONE);
  }
}
