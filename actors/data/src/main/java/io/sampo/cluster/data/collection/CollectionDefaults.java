package io.sampo.cluster.data.collection;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionParams.FactorSource;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.InvalidSettingException;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Default settings for new collections, from the server configuration or else the built-in values.
 *
 * @param shardNumber {@code null} means {@code shardsPerPeer} per peer, or one per shard key
 * @param shardsPerPeer shards per peer if no shard number is set
 * @param replicationFactor {@code null} means two, or one while there is only one peer
 * @param vectorsOnDisk default {@code on_disk} of dense vectors, or {@code null} for none
 * @param vectorsMemory default {@code memory} of dense vectors that set neither option, or {@code
 *     null} for none
 */
public record CollectionDefaults(
    @Nullable Integer shardNumber,
    int shardsPerPeer,
    @Nullable Integer replicationFactor,
    int writeConsistencyFactor,
    boolean onDiskPayload,
    @Nullable Memory payloadMemory,
    @Nullable Boolean vectorsOnDisk,
    @Nullable Memory vectorsMemory,
    HnswConfig hnsw,
    OptimizersConfig optimizers,
    WalConfig wal,
    @Nullable QuantizationConfig quantization,
    @Nullable StrictModeConfig strictMode) {

  public CollectionDefaults {
    hnsw = hnsw.over(HnswConfig.DEFAULTS);
    optimizers = optimizers.over(OptimizersConfig.DEFAULTS);
    wal = wal.over(WalConfig.DEFAULTS);
  }

  /**
   * Completes a client's settings.
   *
   * @param hosts how many of the peers can hold a replica that serves
   */
  CollectionConfig apply(NewCollection given, int peers, int hosts, Instant created) {
    var factor = given.replicationFactor() == null ? replicationFactor : given.replicationFactor();
    int shards =
        Objects.requireNonNullElse(
            shardNumber,
            given.shardingMethod() == ShardingMethod.CUSTOM ? 1 : shardsPerPeer * peers);
    var config =
        new CollectionConfig(
            new CollectionParams(
                vectors(given.vectors()),
                given.sparseVectors(),
                Objects.requireNonNullElse(given.shardNumber(), shards),
                given.shardingMethod(),
                Objects.requireNonNullElse(
                    factor, Math.clamp(hosts, 1, CollectionParams.DEFAULT_FACTOR)),
                Objects.requireNonNullElse(given.writeConsistencyFactor(), writeConsistencyFactor),
                null,
                null,
                Objects.requireNonNullElse(given.onDiskPayload(), onDiskPayload),
                memory(given.payloadMemory(), given.onDiskPayload(), payloadMemory),
                given.idTracker(),
                ChronoUnit.MICROS.between(Instant.EPOCH, created),
                factor == null ? FactorSource.DEFAULT : FactorSource.EXPLICIT),
            hnsw(given.hnsw()),
            given.optimizers().over(optimizers),
            given.wal().over(wal),
            given.quantization() == null ? quantization : given.quantization(),
            strictMode(given.strictMode()),
            given.metadata(),
            RescoringStrategy.stored(given.rescoring()));
    try {
      return config.withSettingsFrom(given.metadata());
    } catch (InvalidSettingException e) {
      throw RejectedException.badInput(e.getMessage());
    }
  }

  /** Returns the number of shards created with the collection, which is 0 with custom sharding. */
  static int initialShards(CollectionConfig config) {
    return config.params().shardingMethod() == ShardingMethod.CUSTOM
        ? 0
        : config.params().shardNumber();
  }

  private @Nullable StrictModeConfig strictMode(@Nullable StrictModeConfig given) {
    if (given == null) {
      return strictMode;
    }
    return strictMode == null ? given : given.over(strictMode);
  }

  /**
   * Returns the {@code memory} option to use. The default applies only if the request sets neither
   * {@code memory} nor {@code on_disk}, because it would override the request's {@code on_disk}.
   */
  private static @Nullable Memory memory(
      @Nullable Memory given, @Nullable Boolean onDisk, @Nullable Memory otherwise) {
    return given == null && onDisk == null ? otherwise : given;
  }

  private HnswConfig hnsw(HnswConfig given) {
    var all = given.over(hnsw);
    return new HnswConfig(
        all.m(),
        all.efConstruct(),
        all.fullScanThreshold(),
        all.maxIndexingThreads(),
        all.onDisk(),
        all.payloadM(),
        all.inlineStorage(),
        memory(given.memory(), given.onDisk(), hnsw.memory()),
        all.indexingAlgorithm(),
        all.indexingEffort());
  }

  private VectorsConfig vectors(VectorsConfig given) {
    var marked = new LinkedHashMap<String, VectorParams>();
    given
        .byName()
        .forEach((name, params) ->
            marked.put(
                name,
                new VectorParams(
                    params.size(),
                    params.distance(),
                    params.hnswConfig(),
                    params.quantizationConfig(),
                    params.onDisk() == null ? vectorsOnDisk : params.onDisk(),
                    memory(params.memory(), params.onDisk(), vectorsMemory),
                    params.datatype(),
                    params.multivector())));
    return new VectorsConfig(given.single(), marked);
  }
}
