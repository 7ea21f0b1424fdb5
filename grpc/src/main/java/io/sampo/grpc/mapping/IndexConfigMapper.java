package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.bool;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.number;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.set;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.WalConfig;
import org.jspecify.annotations.Nullable;

/** Maps HNSW, rescoring, optimizer and WAL settings between protobuf and the model. */
final class IndexConfigMapper {
  private IndexConfigMapper() {}

  static HnswConfig hnsw(Collections.HnswConfigDiff hnsw) {
    return new HnswConfig(
        number(hnsw.hasM(), hnsw.getM()),
        number(hnsw.hasEfConstruct(), hnsw.getEfConstruct()),
        number(hnsw.hasFullScanThreshold(), hnsw.getFullScanThreshold()),
        number(hnsw.hasMaxIndexingThreads(), hnsw.getMaxIndexingThreads()),
        bool(hnsw.hasOnDisk(), hnsw.getOnDisk()),
        number(hnsw.hasPayloadM(), hnsw.getPayloadM()),
        bool(hnsw.hasInlineStorage(), hnsw.getInlineStorage()),
        MemoryResidencySettingMapper.memory(hnsw.hasMemory(), hnsw.getMemoryValue()),
        hnsw.hasIndexingAlgorithm() ? algorithm(hnsw.getIndexingAlgorithm()) : null,
        hnsw.hasIndexingEffort() ? effort(hnsw.getIndexingEffort()) : null);
  }

  static Collections.HnswConfigDiff hnsw(HnswConfig hnsw) {
    var result = Collections.HnswConfigDiff.newBuilder();
    set(hnsw.m(), result::setM);
    set(hnsw.efConstruct(), result::setEfConstruct);
    set(hnsw.fullScanThreshold(), result::setFullScanThreshold);
    set(hnsw.maxIndexingThreads(), result::setMaxIndexingThreads);
    set(hnsw.onDisk(), result::setOnDisk);
    set(hnsw.payloadM(), result::setPayloadM);
    set(hnsw.inlineStorage(), result::setInlineStorage);
    MemoryResidencySettingMapper.set(hnsw.memory(), result::setMemory);
    set(hnsw.indexingAlgorithm(), value -> result.setIndexingAlgorithm(algorithm(value)));
    set(hnsw.indexingEffort(), value -> result.setIndexingEffort(effort(value)));
    return result.build();
  }

  private static HnswConfig.Algorithm algorithm(Collections.IndexingAlgorithm algorithm) {
    return switch (algorithm) {
      case IndexingAlgorithmAuto -> HnswConfig.Algorithm.AUTO;
      case IndexingAlgorithmHnsw -> HnswConfig.Algorithm.HNSW;
      case IndexingAlgorithmUnknown, UNRECOGNIZED ->
          throw new InvalidArgumentException("Malformed indexing algorithm");
    };
  }

  private static Collections.IndexingAlgorithm algorithm(HnswConfig.Algorithm algorithm) {
    return switch (algorithm) {
      case AUTO -> Collections.IndexingAlgorithm.IndexingAlgorithmAuto;
      case HNSW -> Collections.IndexingAlgorithm.IndexingAlgorithmHnsw;
    };
  }

  private static HnswConfig.Effort effort(Collections.IndexingEffort effort) {
    return switch (effort) {
      case IndexingEffortLow -> HnswConfig.Effort.LOW;
      case IndexingEffortMedium -> HnswConfig.Effort.MEDIUM;
      case IndexingEffortHigh -> HnswConfig.Effort.HIGH;
      case IndexingEffortXHigh -> HnswConfig.Effort.XHIGH;
      case IndexingEffortUnknown, UNRECOGNIZED ->
          throw new InvalidArgumentException("Malformed indexing effort");
    };
  }

  private static Collections.IndexingEffort effort(HnswConfig.Effort effort) {
    return switch (effort) {
      case LOW -> Collections.IndexingEffort.IndexingEffortLow;
      case MEDIUM -> Collections.IndexingEffort.IndexingEffortMedium;
      case HIGH -> Collections.IndexingEffort.IndexingEffortHigh;
      case XHIGH -> Collections.IndexingEffort.IndexingEffortXHigh;
    };
  }

  static RescoringStrategy rescoring(Collections.RescoringStrategy rescoring) {
    return switch (rescoring) {
      case RescoringAuto -> RescoringStrategy.AUTO;
      case RescoringBySegment -> RescoringStrategy.BY_SEGMENT;
      case RescoringByShard -> RescoringStrategy.BY_SHARD;
      case UNRECOGNIZED -> throw new InvalidArgumentException("Malformed rescoring strategy");
    };
  }

  static Collections.RescoringStrategy rescoring(RescoringStrategy rescoring) {
    return switch (rescoring) {
      case AUTO -> Collections.RescoringStrategy.RescoringAuto;
      case BY_SEGMENT -> Collections.RescoringStrategy.RescoringBySegment;
      case BY_SHARD -> Collections.RescoringStrategy.RescoringByShard;
    };
  }

  static OptimizersConfig optimizers(Collections.OptimizersConfigDiff optimizers) {
    return new OptimizersConfig(
        optimizers.hasDeletedThreshold() ? optimizers.getDeletedThreshold() : null,
        number(optimizers.hasVacuumMinVectorNumber(), optimizers.getVacuumMinVectorNumber()),
        number(optimizers.hasDefaultSegmentNumber(), optimizers.getDefaultSegmentNumber()),
        number(optimizers.hasMaxSegmentSize(), optimizers.getMaxSegmentSize()),
        number(optimizers.hasMemmapThreshold(), optimizers.getMemmapThreshold()),
        number(optimizers.hasIndexingThreshold(), optimizers.getIndexingThreshold()),
        number(optimizers.hasFlushIntervalSec(), optimizers.getFlushIntervalSec()),
        threads(optimizers),
        bool(optimizers.hasPreventUnoptimized(), optimizers.getPreventUnoptimized()));
  }

  private static @Nullable OptimizationThreads threads(
      Collections.OptimizersConfigDiff optimizers) {
    if (optimizers.hasMaxOptimizationThreads()) {
      var threads = optimizers.getMaxOptimizationThreads();
      return switch (threads.getVariantCase()) {
        case VALUE ->
            new OptimizationThreads.Fixed(OptionalProtoFieldMapper.saturated(threads.getValue()));
        case SETTING -> new OptimizationThreads.Auto();
        case VARIANT_NOT_SET ->
            throw new InvalidArgumentException("Malformed max_optimization_threads");
      };
    }
    return optimizers.hasDeprecatedMaxOptimizationThreads()
        ? new OptimizationThreads.Fixed(
            OptionalProtoFieldMapper.saturated(optimizers.getDeprecatedMaxOptimizationThreads()))
        : null;
  }

  /** Maps optimizer settings to their message. An unset thread limit becomes {@code Auto}. */
  static Collections.OptimizersConfigDiff optimizers(OptimizersConfig optimizers) {
    var result = Collections.OptimizersConfigDiff.newBuilder();
    set(optimizers.deletedThreshold(), result::setDeletedThreshold);
    set(optimizers.vacuumMinVectorNumber(), result::setVacuumMinVectorNumber);
    set(optimizers.defaultSegmentNumber(), result::setDefaultSegmentNumber);
    set(optimizers.maxSegmentSize(), result::setMaxSegmentSize);
    set(optimizers.memmapThreshold(), result::setMemmapThreshold);
    set(optimizers.indexingThreshold(), result::setIndexingThreshold);
    set(optimizers.flushIntervalSec(), result::setFlushIntervalSec);
    set(optimizers.preventUnoptimized(), result::setPreventUnoptimized);
    var threads = result.getMaxOptimizationThreadsBuilder();
    switch (optimizers.maxOptimizationThreads()) {
      case OptimizationThreads.Fixed(var count) -> threads.setValue(count);
      case OptimizationThreads.Auto() ->
          threads.setSetting(Collections.MaxOptimizationThreads.Setting.Auto);
      case null -> threads.setSetting(Collections.MaxOptimizationThreads.Setting.Auto);
    }
    return result.build();
  }

  static WalConfig wal(Collections.WalConfigDiff wal) {
    return new WalConfig(
        number(wal.hasWalCapacityMb(), wal.getWalCapacityMb()),
        number(wal.hasWalSegmentsAhead(), wal.getWalSegmentsAhead()),
        number(wal.hasWalRetainClosed(), wal.getWalRetainClosed()));
  }

  static Collections.WalConfigDiff wal(WalConfig wal) {
    var result = Collections.WalConfigDiff.newBuilder();
    set(wal.walCapacityMb(), result::setWalCapacityMb);
    set(wal.walSegmentsAhead(), result::setWalSegmentsAhead);
    set(wal.walRetainClosed(), result::setWalRetainClosed);
    return result.build();
  }
}
