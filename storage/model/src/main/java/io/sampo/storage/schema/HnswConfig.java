package io.sampo.storage.schema;

import static io.sampo.storage.schema.RecordFields.later;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Graph index settings. A {@code null} field is unset and inherits from the base configuration.
 *
 * @param m links created when a node is inserted; later inserts can raise a node's total to twice
 *     this value; 0 disables the main graph
 * @param efConstruct beam width during the build, and the default for searches
 * @param fullScanThreshold KB of vectors below which a scan is preferred
 * @param maxIndexingThreads 0 means automatic
 */
public record HnswConfig(
    @Nullable Long m,
    @Bounds(min = 4) @Nullable Long efConstruct,
    @Bounds(min = 10) @Nullable Long fullScanThreshold,
    @Nullable Long maxIndexingThreads,
    @Nullable Boolean onDisk,
    @Nullable Long payloadM,
    @Nullable Boolean inlineStorage,
    @Nullable Memory memory,
    @Nullable Algorithm indexingAlgorithm,
    @Nullable Effort indexingEffort) {

  public static final HnswConfig UNSET =
      new HnswConfig(null, null, null, null, null, null, null, null, null, null);

  public static final HnswConfig DEFAULTS =
      new HnswConfig(16L, 100L, 10_000L, 0L, false, null, null, null, null, null);

  /** Minimum dimension at which {@code inline_storage} takes effect without quantization. */
  public static final int MIN_INLINE_DIMENSION = 64;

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

  /**
   * Returns true if {@code ef_construct} still has the value that the {@code indexing_effort}
   * preset gives it. Choosing another preset then changes the value too.
   */
  boolean followsEffort() {
    return efConstruct != null
        && efConstruct == Objects.requireNonNullElse(indexingEffort, Effort.MEDIUM).efConstruct;
  }

  /**
   * Returns the {@code ef_construct} to use after switching to the preset {@code effort}. Keeps the
   * current value if it was customized or if {@code effort} is null.
   */
  private @Nullable Long efConstructAt(@Nullable Effort effort) {
    return effort != null && followsEffort() ? Long.valueOf(effort.efConstruct) : efConstruct;
  }

  /**
   * The graph build algorithm. AUTO uses a bulk build where possible, and HNSW always inserts
   * points with one graph search each.
   */
  public enum Algorithm {
    AUTO,
    HNSW
  }

  /**
   * A named preset for {@code ef_construct}. It controls graph quality in both bulk and
   * point-by-point builds.
   */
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
