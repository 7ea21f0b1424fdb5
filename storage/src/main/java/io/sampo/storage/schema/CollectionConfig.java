package io.sampo.storage.schema;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A collection's whole configuration, with defaults filled in.
 *
 * @param metadata any JSON object of the user, values as in {@code Map} of {@code JsonValues}
 */
public record CollectionConfig(
    CollectionParams params,
    HnswConfig hnsw,
    OptimizersConfig optimizers,
    WalConfig wal,
    @Nullable QuantizationConfig quantization,
    @Nullable StrictModeConfig strictMode,
    @Nullable Map<String, @Nullable Object> metadata) {
  /** The same with another number of shards. */
  public CollectionConfig withShardNumber(int shards) {
    return new CollectionConfig(
        params.withShardNumber(shards), hnsw, optimizers, wal, quantization, strictMode, metadata);
  }

  /** The same with these settings of the optimizer, where they say something. */
  public CollectionConfig withOptimizers(OptimizersConfig over) {
    return new CollectionConfig(
        params, hnsw, over.over(optimizers), wal, quantization, strictMode, metadata);
  }
}
