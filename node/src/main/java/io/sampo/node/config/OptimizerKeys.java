package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.decimal;
import static io.sampo.runtime.settings.ConfigType.longInteger;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keys of a section of optimizer settings. */
final class OptimizerKeys {
  private final ConfigKey<Optional<Double>> deletedThreshold;
  private final ConfigKey<Optional<Long>> vacuumMinVectors;
  private final ConfigKey<Optional<Long>> segments;
  private final ConfigKey<Optional<Long>> maxSegmentSize;
  private final ConfigKey<Optional<Long>> memmapThreshold;
  private final ConfigKey<Optional<Long>> indexingThreshold;
  private final ConfigKey<Optional<Long>> flushInterval;
  private final ConfigKey<Optional<Long>> threads;
  private final ConfigKey<Optional<Boolean>> preventUnoptimized;

  /** Declares the keys, whose names start with {@code section}. */
  OptimizerKeys(KeyGroup keys, String section, OptimizersConfig builtIn) {
    deletedThreshold =
        keys.optional(section + "deleted_threshold", decimal(0, 1), builtIn.deletedThreshold());
    vacuumMinVectors =
        keys.optional(
            section + "vacuum_min_vector_number", atLeast(100), builtIn.vacuumMinVectorNumber());
    segments =
        keys.optional(
            section + "default_segment_number",
            longInteger(0, 1024),
            builtIn.defaultSegmentNumber());
    maxSegmentSize = size(keys, section + "max_segment_size", 1, builtIn.maxSegmentSize());
    memmapThreshold = size(keys, section + "memmap_threshold", 0, builtIn.memmapThreshold());
    indexingThreshold = size(keys, section + "indexing_threshold", 0, builtIn.indexingThreshold());
    flushInterval =
        keys.optional(
            section + "flush_interval_sec", longInteger(1, 86_400), builtIn.flushIntervalSec());
    threads = keys.optional(section + "max_optimization_threads", longInteger(0, 1024));
    preventUnoptimized = keys.optional(section + "prevent_unoptimized", FLAG);
  }

  /** Declares a size in KB, whose name may leave out the unit. */
  private static ConfigKey<Optional<Long>> size(
      KeyGroup keys, String name, long min, @Nullable Long builtIn) {
    return keys.alias(name, keys.optional(name + "_kb", atLeast(min), builtIn));
  }

  OptimizersConfig read(MergedConfig from) {
    return new OptimizersConfig(
        from.orNull(deletedThreshold),
        from.orNull(vacuumMinVectors),
        from.orNull(segments),
        from.orNull(maxSegmentSize),
        from.orNull(memmapThreshold),
        from.orNull(indexingThreshold),
        from.orNull(flushInterval),
        from.get(threads).map(OptimizationThreads.Fixed::new).orElse(null),
        from.orNull(preventUnoptimized));
  }
}
