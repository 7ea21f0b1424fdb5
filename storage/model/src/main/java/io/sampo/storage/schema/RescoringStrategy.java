package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/**
 * Whether a quantized search selects its candidates per segment or per shard before rescoring them
 * with the original vectors.
 */
public enum RescoringStrategy {
  /** Uses BY_SHARD for segments whose graphs are read from disk, and BY_SEGMENT for the others. */
  AUTO,
  /** Each segment rescores its own best candidates. */
  BY_SEGMENT,
  /** Only the best candidates of all segments together are rescored. */
  BY_SHARD;

  /**
   * Returns the form that {@link CollectionConfig} stores, in which AUTO is represented by null.
   */
  public static @Nullable RescoringStrategy stored(@Nullable RescoringStrategy strategy) {
    return strategy == AUTO ? null : strategy;
  }
}
