package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.decimal;
import static io.sampo.runtime.settings.ConfigType.longInteger;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.schema.StrictModeConfig;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the default strict mode of new collections. */
final class StrictModeDefaults {
  static final KeyGroup KEYS = new KeyGroup();

  private static final String SECTION = "storage.collection.strict_mode.";
  private static final ConfigKey<Optional<Boolean>> ENABLED =
      KEYS.optional(SECTION + "enabled", FLAG);
  private static final ConfigKey<Optional<Boolean>> UNINDEXED_FILTERING_RETRIEVE =
      KEYS.optional(SECTION + "unindexed_filtering_retrieve", FLAG);
  private static final ConfigKey<Optional<Boolean>> UNINDEXED_FILTERING_UPDATE =
      KEYS.optional(SECTION + "unindexed_filtering_update", FLAG);
  private static final ConfigKey<Optional<Boolean>> SEARCH_ALLOW_EXACT =
      KEYS.optional(SECTION + "search_allow_exact", FLAG);
  private static final ConfigKey<Optional<Boolean>> REQUIRE_TENANT_FILTER =
      KEYS.optional(SECTION + "require_tenant_filter", FLAG);
  private static final ConfigKey<Optional<Long>> MAX_QUERY_LIMIT =
      KEYS.optional(SECTION + "max_query_limit", atLeast(1));
  private static final ConfigKey<Optional<Long>> MAX_TIMEOUT =
      KEYS.optional(SECTION + "max_timeout", atLeast(1));
  private static final ConfigKey<Optional<Long>> MAX_POINTS_COUNT =
      KEYS.optional(SECTION + "max_points_count", atLeast(1));
  private static final ConfigKey<Optional<Long>> READ_RATE_LIMIT =
      KEYS.optional(SECTION + "read_rate_limit", atLeast(1));
  private static final ConfigKey<Optional<Long>> WRITE_RATE_LIMIT =
      KEYS.optional(SECTION + "write_rate_limit", atLeast(1));
  private static final ConfigKey<Optional<Long>> SEARCH_MAX_HNSW_EF =
      KEYS.optional(SECTION + "search_max_hnsw_ef", atLeast(0));
  private static final ConfigKey<Optional<Long>> UPSERT_MAX_BATCHSIZE =
      KEYS.optional(SECTION + "upsert_max_batchsize", atLeast(0));
  private static final ConfigKey<Optional<Long>> SEARCH_MAX_BATCHSIZE =
      KEYS.optional(SECTION + "search_max_batchsize", atLeast(0));
  private static final ConfigKey<Optional<Long>> MAX_COLLECTION_VECTOR_SIZE_BYTES =
      KEYS.optional(SECTION + "max_collection_vector_size_bytes", atLeast(0));
  private static final ConfigKey<Optional<Long>> MAX_COLLECTION_PAYLOAD_SIZE_BYTES =
      KEYS.optional(SECTION + "max_collection_payload_size_bytes", atLeast(0));
  private static final ConfigKey<Optional<Long>> FILTER_MAX_CONDITIONS =
      KEYS.optional(SECTION + "filter_max_conditions", atLeast(0));
  private static final ConfigKey<Optional<Long>> CONDITION_MAX_SIZE =
      KEYS.optional(SECTION + "condition_max_size", atLeast(0));
  private static final ConfigKey<Optional<Long>> MAX_PAYLOAD_INDEX_COUNT =
      KEYS.optional(SECTION + "max_payload_index_count", atLeast(0));
  private static final ConfigKey<Optional<Double>> SEARCH_MAX_OVERSAMPLING =
      KEYS.optional(SECTION + "search_max_oversampling", decimal(0, Double.MAX_VALUE));
  private static final ConfigKey<Optional<Long>> MAX_RESIDENT_MEMORY_PERCENT =
      KEYS.optional(SECTION + "max_resident_memory_percent", longInteger(1, 100));

  private StrictModeDefaults() {}

  /** Returns {@code null} if no key is set. */
  static @Nullable StrictModeConfig of(MergedConfig from) {
    var strict =
        new StrictModeConfig(
            from.orNull(ENABLED),
            from.orNull(MAX_QUERY_LIMIT),
            from.orNull(MAX_TIMEOUT),
            from.orNull(UNINDEXED_FILTERING_RETRIEVE),
            from.orNull(UNINDEXED_FILTERING_UPDATE),
            from.orNull(SEARCH_MAX_HNSW_EF),
            from.orNull(SEARCH_ALLOW_EXACT),
            from.orNull(SEARCH_MAX_OVERSAMPLING),
            from.orNull(UPSERT_MAX_BATCHSIZE),
            from.orNull(SEARCH_MAX_BATCHSIZE),
            from.orNull(MAX_COLLECTION_VECTOR_SIZE_BYTES),
            from.orNull(MAX_COLLECTION_PAYLOAD_SIZE_BYTES),
            from.orNull(MAX_POINTS_COUNT),
            from.orNull(READ_RATE_LIMIT),
            from.orNull(WRITE_RATE_LIMIT),
            from.orNull(FILTER_MAX_CONDITIONS),
            from.orNull(CONDITION_MAX_SIZE),
            null,
            null,
            from.orNull(MAX_PAYLOAD_INDEX_COUNT),
            from.orNull(MAX_RESIDENT_MEMORY_PERCENT),
            from.orNull(REQUIRE_TENANT_FILTER));
    return strict.equals(StrictModeConfig.UNSET) ? null : strict;
  }
}
