package io.sampo.storage.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The {@code warnings} of collection info: settings that are accepted but have no effect. */
public final class ConfigWarnings {
  private ConfigWarnings() {}

  public static List<String> of(CollectionConfig config) {
    var warnings = new ArrayList<String>();
    config
        .params()
        .vectors()
        .byName()
        .forEach((name, vector) ->
            whyNotInline(config, vector)
                .ifPresent(reason ->
                    warnings.add(
                        "The `hnsw_config.inline_storage` option for vector '%s' %s."
                                .formatted(name, reason)
                            + " This option will be ignored.")));
    var vectors = config.params().vectors().byName();
    vectors.forEach((name, vector) -> {
      whyNotQuantized(config, vector)
          .map(reason ->
              "The `quantization_config` option for vector '%s' %s. This option will be ignored."
                  .formatted(name, reason))
          .ifPresent(warnings::add);
      var hnsw = hnsw(config, vector);
      if (hnsw.indexingEffort() != null && !hnsw.followsEffort()) {
        warnings.add(
            "The `hnsw_config.indexing_effort` option for vector '%s' is overridden by"
                    .formatted(name)
                + " `ef_construct`. This option will be ignored.");
      }
    });
    if (config.rescoring() != null
        && vectors.values().stream().noneMatch(vector -> isRescorable(config, vector))) {
      warnings.add(
          "The `rescoring_strategy` option requires a quantized vector without `inline_storage`."
              + " This option will be ignored.");
    }
    IgnoredSetting.in(config)
        .forEach(ignored -> warnings.add(ignored.description() + ". " + ignored.remedy() + "."));
    return warnings;
  }

  private static HnswConfig hnsw(CollectionConfig config, VectorParams vector) {
    return vector.hnswConfig() == null ? config.hnsw() : vector.hnswConfig().over(config.hnsw());
  }

  private static boolean isRescorable(CollectionConfig config, VectorParams vector) {
    return (vector.quantizationConfig() != null || config.quantization() != null)
        && whyNotQuantized(config, vector).isEmpty()
        && (vector.multivector() || !Boolean.TRUE.equals(hnsw(config, vector).inlineStorage()));
  }

  /** Returns why {@code inline_storage} is ignored, or empty if it is off or takes effect. */
  private static Optional<String> whyNotInline(CollectionConfig config, VectorParams vector) {
    if (!Boolean.TRUE.equals(hnsw(config, vector).inlineStorage())) {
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

  /** Returns why quantization is ignored, or empty if it is off or takes effect. */
  private static Optional<String> whyNotQuantized(CollectionConfig config, VectorParams vector) {
    if (vector.quantizationConfig() == null && config.quantization() == null) {
      return Optional.empty();
    }
    if (vector.distance() == Distance.MANHATTAN) {
      return Optional.of("is not compatible with the Manhattan distance");
    }
    var hnsw = hnsw(config, vector);
    return Objects.equals(hnsw.m(), 0L) && Objects.requireNonNullElse(hnsw.payloadM(), 0L) == 0
        ? Optional.of("requires a graph, which `m: 0` disables")
        : Optional.empty();
  }
}
