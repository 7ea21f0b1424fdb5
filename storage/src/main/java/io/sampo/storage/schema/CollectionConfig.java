package io.sampo.storage.schema;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A collection's configuration, including defaults and the user's JSON {@code metadata}. */
public record CollectionConfig(
    CollectionParams params,
    HnswConfig hnsw,
    OptimizersConfig optimizers,
    WalConfig wal,
    @Nullable QuantizationConfig quantization,
    @Nullable StrictModeConfig strictMode,
    @Nullable Map<String, @Nullable Object> metadata) {
  public CollectionConfig withShardNumber(int shards) {
    return new CollectionConfig(
        params.withShardNumber(shards), hnsw, optimizers, wal, quantization, strictMode, metadata);
  }

  /** Returns a copy with the non-null optimizer settings of {@code over} applied. */
  public CollectionConfig withOptimizers(OptimizersConfig over) {
    return new CollectionConfig(
        params, hnsw, over.over(optimizers), wal, quantization, strictMode, metadata);
  }
}
