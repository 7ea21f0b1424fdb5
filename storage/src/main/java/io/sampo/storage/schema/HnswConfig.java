package io.sampo.storage.schema;

import static io.sampo.storage.schema.SettingOverrides.later;

import java.util.Objects;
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
    @Nullable Memory memory,
    @Nullable Algorithm indexingAlgorithm,
    @Nullable Effort indexingEffort) {

  public static final HnswConfig UNSET =
      new HnswConfig(null, null, null, null, null, null, null, null);

  public static final HnswConfig DEFAULTS =
      new HnswConfig(16L, 100L, 10_000L, 0L, false, null, null, null);

  /** Minimum dimension at which {@code inline_storage} takes effect without quantization. */
  public static final int MIN_INLINE_DIMENSION = 64;

  /** Creates settings without an algorithm and an effort. */
  public HnswConfig(
      @Nullable Long m,
      @Nullable Long efConstruct,
      @Nullable Long fullScanThreshold,
      @Nullable Long maxIndexingThreads,
      @Nullable Boolean onDisk,
      @Nullable Long payloadM,
      @Nullable Boolean inlineStorage,
      @Nullable Memory memory) {
    this(
        m,
        efConstruct,
        fullScanThreshold,
        maxIndexingThreads,
        onDisk,
        payloadM,
        inlineStorage,
        memory,
        null,
        null);
  }

  /** Returns this configuration with unset fields taken from {@code base}. */
  public HnswConfig over(HnswConfig base) {
    return new HnswConfig(
        later(m, base.m),
        later(efConstruct, base.efConstructAt(indexingEffort)),
        later(fullScanThreshold, base.fullScanThreshold),
        later(maxIndexingThreads, base.maxIndexingThreads),
        later(onDisk, base.onDisk),
        later(payloadM, base.payloadM),
        later(inlineStorage, base.inlineStorage),
        later(memory, base.memory),
        later(indexingAlgorithm, base.indexingAlgorithm),
        later(indexingEffort, base.indexingEffort));
  }

  /** Returns true if {@code ef_construct} is the value of the effort, and so changes with it. */
  boolean followsEffort() {
    return efConstruct != null
        && efConstruct == Objects.requireNonNullElse(indexingEffort, Effort.MEDIUM).efConstruct;
  }

  /** Returns {@code ef_construct} after a change of the effort, if there is one. */
  private @Nullable Long efConstructAt(@Nullable Effort effort) {
    return effort != null && followsEffort() ? Long.valueOf(effort.efConstruct) : efConstruct;
  }

  /** How a graph is built: in bulk where that applies, or by one search per point. */
  public enum Algorithm {
    AUTO,
    HNSW
  }

  /** A preset of {@code ef_construct}, which controls the quality of both build methods. */
  public enum Effort {
    LOW(64),
    MEDIUM(100),
    HIGH(200),
    XHIGH(400);

    private final long efConstruct;

    Effort(long efConstruct) {
      this.efConstruct = efConstruct;
    }
  }
}
