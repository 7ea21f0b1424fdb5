package io.sampo.cluster.control.catalog;

import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.List;

/** Lets collections share the equal parts of their configurations. Thread-safe. */
final class SharedConfigs {
  private static final SharedValues<HnswConfig> HNSW = new SharedValues<>();
  private static final SharedValues<OptimizersConfig> OPTIMIZERS = new SharedValues<>();
  private static final SharedValues<WalConfig> WAL = new SharedValues<>();

  /** Equality ignores the order of the names, which clients see. */
  private static final SharedValues<VectorsConfig> VECTORS =
      new SharedValues<>((one, other) ->
          one.equals(other)
              && List.copyOf(one.byName().keySet()).equals(List.copyOf(other.byName().keySet())));

  private SharedConfigs() {}

  static CollectionConfig share(CollectionConfig config) {
    return new CollectionConfig(
        config.params().withVectors(VECTORS.share(config.params().vectors())),
        HNSW.share(config.hnsw()),
        OPTIMIZERS.share(config.optimizers()),
        WAL.share(config.wal()),
        config.quantization(),
        config.strictMode(),
        config.metadata(),
        config.rescoring(),
        config.settings(),
        config.versions());
  }
}
