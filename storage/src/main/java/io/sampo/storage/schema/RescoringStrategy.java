package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/** Where a search of quantized vectors selects the candidates to rescore with the originals. */
public enum RescoringStrategy {
  /** By shard among segments whose graphs are read from disk, otherwise by segment. */
  AUTO,
  /** Each segment rescores its own best candidates. */
  BY_SEGMENT,
  /** Only the best candidates of all segments together are rescored. */
  BY_SHARD;

  /** Returns a strategy as {@link CollectionConfig} holds it. */
  public static @Nullable RescoringStrategy stored(@Nullable RescoringStrategy strategy) {
    return strategy == AUTO ? null : strategy;
  }
}
