package io.sampo.storage.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The {@code warnings} of collection info: settings that are accepted but have no effect. */
public final class ConfigWarnings {
  private ConfigWarnings() {}

  /** Returns the warnings, in the order of the collection's vectors. */
  public static List<String> of(CollectionConfig config) {
    var warnings = new ArrayList<String>();
    config
        .params()
        .vectors()
        .byName()
        .forEach(
            (name, vector) ->
                whyNotInline(config, vector)
                    .ifPresent(
                        why ->
                            warnings.add(
                                "The `hnsw_config.inline_storage` option for vector '%s' %s."
                                        .formatted(name, why)
                                    + " This option will be ignored.")));
    return warnings;
  }

  /** Returns why {@code inline_storage} is ignored, or empty if it is off or takes effect. */
  private static Optional<String> whyNotInline(CollectionConfig config, VectorParams vector) {
    var hnsw =
        vector.hnswConfig() == null ? config.hnsw() : vector.hnswConfig().over(config.hnsw());
    if (!Boolean.TRUE.equals(hnsw.inlineStorage())) {
      return Optional.empty();
    }
    if (vector.multivector()) {
      return Optional.of("is not compatible with multivectors");
    }
    if (vector.quantizationConfig() == null
        && config.quantization() == null
        && vector.size() < HnswConfig.MIN_INLINE_DIMENSION) {
      return Optional.of("requires quantization to be enabled");
    }
    return vector.distance() == Distance.MANHATTAN
        ? Optional.of("is not compatible with the Manhattan distance")
        : Optional.empty();
  }
}
