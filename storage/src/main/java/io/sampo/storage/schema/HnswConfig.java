package io.sampo.storage.schema;

import static io.sampo.storage.schema.SettingOverrides.later;

import org.jspecify.annotations.Nullable;

/**
 * Graph index settings. A {@code null} field is unset and inherits from the base configuration.
 *
 * @param m links per inserted node, which can accumulate twice as many; 0 disables the main graph
 * @param efConstruct beam width during the build, and the default for searches
 * @param fullScanThreshold KB of vectors below which a scan is preferred
 * @param maxIndexingThreads 0 means automatic
 */
public record HnswConfig(
    @Nullable Long m,
    @Nullable Long efConstruct,
    @Nullable Long fullScanThreshold,
    @Nullable Long maxIndexingThreads,
    @Nullable Boolean onDisk,
    @Nullable Long payloadM,
    @Nullable Boolean inlineStorage,
    @Nullable Memory memory) {

  public static final HnswConfig UNSET =
      new HnswConfig(null, null, null, null, null, null, null, null);

  public static final HnswConfig DEFAULTS =
      new HnswConfig(16L, 100L, 10_000L, 0L, false, null, null, null);

  /** Minimum dimension at which {@code inline_storage} takes effect without quantization. */
  public static final int MIN_INLINE_DIMENSION = 64;

  /** Returns this configuration with unset fields taken from {@code base}. */
  public HnswConfig over(HnswConfig base) {
    return new HnswConfig(
        later(m, base.m),
        later(efConstruct, base.efConstruct),
        later(fullScanThreshold, base.fullScanThreshold),
        later(maxIndexingThreads, base.maxIndexingThreads),
        later(onDisk, base.onDisk),
        later(payloadM, base.payloadM),
        later(inlineStorage, base.inlineStorage),
        later(memory, base.memory));
  }
}
