package io.sampo.storage.schema;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A PATCH of a collection; a {@code null} section changes nothing. */
public record CollectionDiff(
    @Nullable Map<String, VectorDiff> vectors,
    @Nullable Map<String, SparseVectorParams> sparseVectors,
    @Nullable HnswConfig hnsw,
    @Nullable OptimizersConfig optimizers,
    @Nullable ParamsDiff params,
    @Nullable QuantizationDiff quantization,
    @Nullable StrictModeConfig strictMode,
    @Nullable Map<String, @Nullable Object> metadata,
    @Nullable RescoringStrategy rescoring) {

  /** Returns a diff that changes only these keys of the metadata. */
  public static CollectionDiff ofMetadata(@Nullable Map<String, @Nullable Object> metadata) {
    return new CollectionDiff(null, null, null, null, null, null, null, metadata, null);
  }

  /** Returns a diff that changes only the replication factor. */
  public static CollectionDiff ofReplicationFactor(int factor) {
    var params = new ParamsDiff(factor, null, null, null, null, null, null);
    return new CollectionDiff(null, null, null, null, params, null, null, null, null);
  }

  /** The changeable settings of one dense vector. */
  public record VectorDiff(
      @Nullable HnswConfig hnswConfig,
      @Nullable QuantizationDiff quantization,
      @Nullable Boolean onDisk,
      @Nullable Memory memory) {}

  /** The changeable collection parameters. */
  public record ParamsDiff(
      @Nullable Integer replicationFactor,
      @Nullable Integer writeConsistencyFactor,
      @Nullable Integer readFanOutFactor,
      @Nullable Long readFanOutDelayMs,
      @Nullable Boolean onDiskPayload,
      @Nullable Memory payloadMemory,
      @Nullable Memory idTracker) {}

  public sealed interface QuantizationDiff {
    /** Turns quantization off. */
    record Disabled() implements QuantizationDiff {}

    /** Replaces the quantization settings. */
    record Replace(QuantizationConfig config) implements QuantizationDiff {}
  }
}
