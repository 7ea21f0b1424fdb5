package io.sampo.http.json.request;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionDiff.ParamsDiff;
import io.sampo.storage.schema.CollectionDiff.VectorDiff;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads requests that create and change collections and aliases. */
public final class CollectionRequestReader {
  private CollectionRequestReader() {}

  /** Reads a request to create a collection. */
  @SuppressWarnings("NullAway") // javac drops the @Nullable in the type of `metadata`
  public static NewCollection create(Json json, FieldValidationContext at) {
    var fields = withOldNames(JsonObjectAccessor.of(json, "CreateCollection"));
    return new NewCollection(
        fields.or(
            "vectors",
            v -> VectorConfigReader.vectors(v, at.member("vectors")),
            VectorsConfig.NONE),
        orElse(
            fields.optional(
                "sparse_vectors", s -> VectorConfigReader.sparse(s, at.member("sparse_vectors"))),
            Map.of()),
        fields.optional("shard_number", JsonValueConverters::u32, at, ValidationRule.atLeast(1)),
        fields.optional("sharding_method", ShardingMethod.class),
        fields.optional(
            "replication_factor", JsonValueConverters::u32, at, ValidationRule.atLeast(1)),
        fields.optional(
            "write_consistency_factor", JsonValueConverters::u32, at, ValidationRule.atLeast(1)),
        fields.optional("on_disk_payload", JsonValueConverters::bool),
        payloadMemory(fields, at.member("payload")),
        orElse(hnsw(fields, at), HnswConfig.UNSET),
        orElse(optimizers(fields, at), OptimizersConfig.UNSET),
        orElse(
            fields.optional("wal_config", wal -> wal(wal, at.member("wal_config"))),
            WalConfig.UNSET),
        fields.optional(
            "quantization_config",
            config -> QuantizationConfigReader.config(config, at.member("quantization_config"))),
        strictMode(fields, at),
        fields.values("metadata"),
        idTracker(fields),
        rescoring(fields));
  }

  /** Reads a request to update a collection; validation errors go to {@code at}. */
  public static CollectionDiff diff(Json json, FieldValidationContext at) {
    var fields = withOldNames(JsonObjectAccessor.of(json, "UpdateCollection"));
    return new CollectionDiff(
        fields.optional(
            "vectors",
            vectors ->
                JsonValueConverters.map(
                    vectors, vector -> vectorDiff(vector, at.member("vectors").member("?")))),
        fields.optional(
            "sparse_vectors",
            sparse -> VectorConfigReader.sparse(sparse, at.member("sparse_vectors"))),
        hnsw(fields, at),
        optimizers(fields, at),
        fields.optional("params", params -> paramsDiff(params, at.member("params"))),
        fields.optional(
            "quantization_config",
            config -> QuantizationConfigReader.diff(config, at.member("quantization_config"))),
        strictMode(fields, at),
        fields.values("metadata"),
        rescoring(fields));
  }

  private static @Nullable RescoringStrategy rescoring(JsonObjectAccessor fields) {
    return fields.optional("rescoring_strategy", RescoringStrategy.class);
  }

  public static NewVector newVector(Json json, FieldValidationContext at) {
    return VectorConfigReader.added(json, at);
  }

  public static List<AliasAction> aliasActions(Json json, FieldValidationContext at) {
    return JsonObjectAccessor.of(json, "ChangeAliasesOperation")
        .required(
            "actions",
            actions -> JsonValueConverters.list(actions, CollectionRequestReader::aliasAction));
  }

  private static AliasAction aliasAction(Json json) {
    return JsonValueConverters.variant(
        JsonValueConverters.noVariantOf("AliasOperations"),
        json,
        value -> {
          var fields = JsonObjectAccessor.of(value, "AliasOperations");
          if (fields.has("create_alias")) {
            return fields.required("create_alias", CollectionRequestReader::createAlias);
          }
          if (fields.has("delete_alias")) {
            return fields.required("delete_alias", CollectionRequestReader::deleteAlias);
          }
          return fields.required("rename_alias", CollectionRequestReader::renameAlias);
        });
  }

  private static AliasAction createAlias(Json json) {
    var fields = JsonObjectAccessor.of(json, "CreateAlias");
    return new AliasAction.Create(
        fields.required("collection_name", JsonValueConverters::text),
        fields.required("alias_name", JsonValueConverters::text));
  }

  private static AliasAction deleteAlias(Json json) {
    return new AliasAction.Delete(
        JsonObjectAccessor.of(json, "DeleteAlias")
            .required("alias_name", JsonValueConverters::text));
  }

  private static AliasAction renameAlias(Json json) {
    var fields = JsonObjectAccessor.of(json, "RenameAlias");
    return new AliasAction.Rename(
        fields.required("old_alias_name", JsonValueConverters::text),
        fields.required("new_alias_name", JsonValueConverters::text));
  }

  private static JsonObjectAccessor withOldNames(JsonObjectAccessor fields) {
    return fields
        .alias("optimizers_config", "optimizer_config")
        .alias("quantization_config", "quantization");
  }

  private static @Nullable HnswConfig hnsw(JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.optional(
        "hnsw_config", hnsw -> VectorConfigReader.hnsw(hnsw, at.member("hnsw_config")));
  }

  private static @Nullable OptimizersConfig optimizers(
      JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.optional(
        "optimizers_config", config -> optimizers(config, at.member("optimizers_config")));
  }

  private static OptimizersConfig optimizers(Json json, FieldValidationContext at) {
    var fields =
        JsonObjectAccessor.of(json, "OptimizersConfigDiff")
            .alias("max_segment_size", "max_segment_size_kb")
            .alias("memmap_threshold", "memmap_threshold_kb")
            .alias("indexing_threshold", "indexing_threshold_kb");
    return new OptimizersConfig(
        fields.optional(
            "deleted_threshold", JsonValueConverters::f64, at, RequestValidationLimits.FRACTION),
        fields.optional(
            "vacuum_min_vector_number",
            JsonValueConverters::count,
            at,
            RequestValidationLimits.VACUUM_MIN_VECTORS),
        fields.optional("default_segment_number", JsonValueConverters::count),
        fields.optional(
            "max_segment_size", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional("memmap_threshold", JsonValueConverters::count),
        fields.optional("indexing_threshold", JsonValueConverters::count),
        fields.optional("flush_interval_sec", JsonValueConverters::count),
        fields.optional("max_optimization_threads", CollectionRequestReader::threads),
        fields.optional("prevent_unoptimized", JsonValueConverters::bool));
  }

  private static OptimizationThreads threads(Json json) {
    return JsonValueConverters.variant(
        JsonValueConverters.noVariantOf("MaxOptimizationThreads"),
        json,
        value ->
            value instanceof Json.Text(var word) && word.equals("auto")
                ? new OptimizationThreads.Auto()
                : new OptimizationThreads.Fixed(JsonValueConverters.count(value)));
  }

  private static WalConfig wal(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "WalConfigDiff");
    return new WalConfig(
        fields.optional(
            "wal_capacity_mb", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional("wal_segments_ahead", JsonValueConverters::count),
        fields.optional(
            "wal_retain_closed", JsonValueConverters::count, at, ValidationRule.atLeast(1L)));
  }

  private static @Nullable Memory payloadMemory(
      JsonObjectAccessor fields, FieldValidationContext at) {
    var payload =
        fields.optional("payload", json -> JsonObjectAccessor.of(json, "PayloadStorageParams"));
    return payload == null
        ? null
        : payload.optional(
            "memory", VectorConfigReader::memory, at, RequestValidationLimits.PAYLOAD_MEMORY);
  }

  private static VectorDiff vectorDiff(Json json, FieldValidationContext at) {
    var fields =
        JsonObjectAccessor.of(json, "VectorParamsDiff")
            .alias("quantization_config", "quantization");
    return new VectorDiff(
        fields.optional(
            "hnsw_config", hnsw -> VectorConfigReader.hnsw(hnsw, at.member("hnsw_config"))),
        fields.optional(
            "quantization_config",
            config -> QuantizationConfigReader.diff(config, at.member("quantization_config"))),
        fields.optional("on_disk", JsonValueConverters::bool),
        VectorConfigReader.denseMemory(fields, at));
  }

  private static ParamsDiff paramsDiff(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "CollectionParamsDiff");
    return new ParamsDiff(
        fields.optional("replication_factor", JsonValueConverters::nonZeroU32),
        fields.optional("write_consistency_factor", JsonValueConverters::nonZeroU32),
        fields.optional("read_fan_out_factor", JsonValueConverters::u32),
        fields.optional("read_fan_out_delay_ms", JsonValueConverters::count),
        fields.optional("on_disk_payload", JsonValueConverters::bool),
        payloadMemory(fields, at.member("payload")),
        idTracker(fields));
  }

  private static @Nullable Memory idTracker(JsonObjectAccessor fields) {
    var tracker =
        fields.optional("id_tracker", json -> JsonObjectAccessor.of(json, "IdTrackerParams"));
    return tracker == null ? null : tracker.optional("memory", Memory.class);
  }

  private static @Nullable StrictModeConfig strictMode(
      JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.optional(
        "strict_mode_config", config -> strictMode(config, at.member("strict_mode_config")));
  }

  private static StrictModeConfig strictMode(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "StrictModeConfig");
    return new StrictModeConfig(
        fields.optional("enabled", JsonValueConverters::bool),
        fields.optional(
            "max_query_limit", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional("max_timeout", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional("unindexed_filtering_retrieve", JsonValueConverters::bool),
        fields.optional("unindexed_filtering_update", JsonValueConverters::bool),
        fields.optional("search_max_hnsw_ef", JsonValueConverters::count),
        fields.optional("search_allow_exact", JsonValueConverters::bool),
        fields.optional("search_max_oversampling", JsonValueConverters::f64),
        fields.optional("upsert_max_batchsize", JsonValueConverters::count),
        fields.optional("search_max_batchsize", JsonValueConverters::count),
        fields.optional("max_collection_vector_size_bytes", JsonValueConverters::count),
        fields.optional("max_collection_payload_size_bytes", JsonValueConverters::count),
        fields.optional(
            "max_points_count", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional(
            "read_rate_limit", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional(
            "write_rate_limit", JsonValueConverters::count, at, ValidationRule.atLeast(1L)),
        fields.optional("filter_max_conditions", JsonValueConverters::count),
        fields.optional("condition_max_size", JsonValueConverters::count),
        fields.optional(
            "multivector_config",
            limits -> limits(limits, "max_vectors", at.member("multivector_config"))),
        fields.optional(
            "sparse_config", limits -> limits(limits, "max_length", at.member("sparse_config"))),
        fields.optional("max_payload_index_count", JsonValueConverters::count),
        fields.optional(
            "max_resident_memory_percent",
            JsonValueConverters::count,
            at,
            RequestValidationLimits.PERCENT),
        fields.optional("require_tenant_filter", JsonValueConverters::bool));
  }

  /** Reads strict mode limits by vector name; {@code member} is the JSON field of each limit. */
  private static Map<String, Long> limits(Json json, String member, FieldValidationContext at) {
    var limits = new LinkedHashMap<String, Long>();
    int index = 0;
    for (var entry : JsonValueConverters.object(json).entrySet()) {
      var place = at.member("config").element(index++);
      var limit =
          JsonObjectAccessor.of(entry.getValue(), "StrictModeLimit")
              .optional(member, JsonValueConverters::count, place, ValidationRule.atLeast(1L));
      if (limit != null) {
        limits.put(entry.getKey(), limit);
      }
    }
    return limits;
  }

  private static <T> T orElse(@Nullable T value, T fallback) {
    return Objects.requireNonNullElse(value, fallback);
  }
}
