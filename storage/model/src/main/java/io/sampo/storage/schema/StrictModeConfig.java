package io.sampo.storage.schema;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Strict mode: limits on the requests to a collection. Returned to clients as given. */
public record StrictModeConfig(
    @Nullable Boolean enabled,
    @Bounds(min = 1) @Nullable Long maxQueryLimit,
    @Bounds(min = 1) @Nullable Long maxTimeout,
    @Nullable Boolean unindexedFilteringRetrieve,
    @Nullable Boolean unindexedFilteringUpdate,
    @Nullable Long searchMaxHnswEf,
    @Nullable Boolean searchAllowExact,
    @Nullable Double searchMaxOversampling,
    @Nullable Long upsertMaxBatchsize,
    @Nullable Long searchMaxBatchsize,
    @Nullable Long maxCollectionVectorSizeBytes,
    @Nullable Long maxCollectionPayloadSizeBytes,
    @Bounds(min = 1) @Nullable Long maxPointsCount,
    @Bounds(min = 1) @Nullable Long readRateLimit,
    @Bounds(min = 1) @Nullable Long writeRateLimit,
    @Nullable Long filterMaxConditions,
    @Nullable Long conditionMaxSize,
    @Nullable Map<String, Long> multivectorMaxVectors,
    @Nullable Map<String, Long> sparseMaxLength,
    @Nullable Long maxPayloadIndexCount,
    @Bounds(min = 1, max = 100) @Nullable Long maxResidentMemoryPercent,
    @Nullable Boolean requireTenantFilter) {

  /** A configuration with all fields unset. */
  public static final StrictModeConfig UNSET =
      RecordFields.create(StrictModeConfig.class, _ -> null);

  /** Returns this configuration with unset fields taken from {@code base}. */
  public StrictModeConfig over(StrictModeConfig base) {
    return RecordFields.over(StrictModeConfig.class, this, base);
  }
}
