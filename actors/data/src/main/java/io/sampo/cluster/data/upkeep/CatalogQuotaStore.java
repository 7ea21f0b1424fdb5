package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Stores the quota configuration under a reserved key of the cluster metadata. */
public record CatalogQuotaStore(Catalog catalog, MetadataCommandClient commands)
    implements NodeQuotaEnforcer.Store {
  /** The metadata key, which is hidden from key listings. */
  public static final String KEY = CatalogState.QUOTAS_KEY;

  @Override
  public Optional<String> read() {
    return Optional.ofNullable(catalog.state().keys().get(KEY));
  }

  @Override
  public CompletionStage<Boolean> write(String json) {
    return commands.execute(new CatalogCommand.SetKey(KEY, json), null);
  }
}
