package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.RescoringStrategy;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson mix-in for settings added after their record's first release. They are omitted when
 * unset, so that the JSON stays identical to that of older releases.
 */
interface OmitUnsetCatalogFieldsMixin {

  /** The {@code scoring} option of a full-text payload index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Boolean scoring();

  /** The id tracker's memory setting in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Memory idTracker();

  /** The creation time in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Long createdMicros();

  /** The source of the replication factor in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  CollectionParams.@Nullable FactorSource factorSource();

  /** The {@code nested} option of a payload index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String nested();

  /** The algorithm that builds an HNSW graph. */
  @JsonInclude(Include.NON_NULL)
  HnswConfig.@Nullable Algorithm indexingAlgorithm();

  /** The effort level for building an HNSW graph. */
  @JsonInclude(Include.NON_NULL)
  HnswConfig.@Nullable Effort indexingEffort();

  /** A collection's rescoring strategy. */
  @JsonInclude(Include.NON_NULL)
  @Nullable RescoringStrategy rescoring();

  /** Whether strict mode requires requests to filter by tenant. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Boolean requireTenantFilter();
}
