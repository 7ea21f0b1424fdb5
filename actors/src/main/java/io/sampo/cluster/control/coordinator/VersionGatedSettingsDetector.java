package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.StrictModeConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds collection settings that older releases do not know. Peers running such a release would
 * permanently drop these settings from their catalogs and never enforce them.
 */
final class VersionGatedSettingsDetector {
  private VersionGatedSettingsDetector() {}

  /** Returns the {@code sampo_} settings that the command puts into effect. */
  static List<CollectionSetting<?>> declaredIn(CatalogCommand command) {
    return CollectionSetting.all().stream()
        .filter(setting -> sets(command, setting.key()))
        .toList();
  }

  private static boolean sets(CatalogCommand command, String key) {
    if (command instanceof CatalogCommand.CreateCollection create) {
      return create.config().settings().values().containsKey(key);
    }
    return command instanceof CatalogCommand.UpdateCollection(_, var diff)
        && diff.metadata() != null
        && diff.metadata().get(key) != null;
  }

  /**
   * Returns the name of a setting in the command that the oldest supported release does not know,
   * if there is one.
   */
  static Optional<String> in(CatalogCommand command) {
    if (command instanceof CatalogCommand.CreateCollection create) {
      var config = create.config();
      return in(config.rescoring(), config.strictMode(), config.hnsw())
          .or(
              () ->
                  config.params().vectors().byName().values().stream()
                      .flatMap(vector -> in(vector.hnswConfig()).stream())
                      .findFirst());
    }
    if (command instanceof CatalogCommand.UpdateCollection(_, var diff)) {
      return in(diff.rescoring(), diff.strictMode(), diff.hnsw())
          .or(
              () ->
                  Stream.ofNullable(diff.vectors())
                      .flatMap(vectors -> vectors.values().stream())
                      .flatMap(vector -> in(vector.hnswConfig()).stream())
                      .findFirst());
    }
    return Optional.empty();
  }

  private static Optional<String> in(
      @Nullable RescoringStrategy rescoring,
      @Nullable StrictModeConfig strictMode,
      @Nullable HnswConfig hnsw) {
    if (rescoring != null) {
      return Optional.of("rescoring_strategy");
    }
    return strictMode != null && strictMode.requireTenantFilter() != null
        ? Optional.of("require_tenant_filter")
        : in(hnsw);
  }

  private static Optional<String> in(@Nullable HnswConfig hnsw) {
    if (hnsw != null && hnsw.indexingAlgorithm() != null) {
      return Optional.of("indexing_algorithm");
    }
    return hnsw != null && hnsw.indexingEffort() != null
        ? Optional.of("indexing_effort")
        : Optional.empty();
  }
}
