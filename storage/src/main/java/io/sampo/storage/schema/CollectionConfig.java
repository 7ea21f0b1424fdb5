package io.sampo.storage.schema;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection's configuration, including defaults and the user's JSON {@code metadata}.
 *
 * @param rescoring {@code null} for {@code auto}, which is neither stored nor reported
 */
public record CollectionConfig(
    CollectionParams params,
    HnswConfig hnsw,
    OptimizersConfig optimizers,
    WalConfig wal,
    @Nullable QuantizationConfig quantization,
    @Nullable StrictModeConfig strictMode,
    @Nullable Map<String, @Nullable Object> metadata,
    @Nullable RescoringStrategy rescoring) {

  public CollectionConfig(
      CollectionParams params,
      HnswConfig hnsw,
      OptimizersConfig optimizers,
      WalConfig wal,
      @Nullable QuantizationConfig quantization,
      @Nullable StrictModeConfig strictMode,
      @Nullable Map<String, @Nullable Object> metadata) {
    this(params, hnsw, optimizers, wal, quantization, strictMode, metadata, null);
  }

  public CollectionConfig withShardNumber(int shards) {
    return new CollectionConfig(
        params.withShardNumber(shards),
        hnsw,
        optimizers,
        wal,
        quantization,
        strictMode,
        metadata,
        rescoring);
  }

  /** Returns a copy with the non-null optimizer settings of {@code over} applied. */
  public CollectionConfig withOptimizers(OptimizersConfig over) {
    return new CollectionConfig(
        params, hnsw, over.over(optimizers), wal, quantization, strictMode, metadata, rescoring);
  }
}
