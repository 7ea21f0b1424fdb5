package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;
import static io.sampo.http.json.JsonValueConverters.union;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.http.json.JsonValueConverters.Validating;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads requests that create and change collections and aliases. */
public final class CollectionRequestReader {
  private CollectionRequestReader() {}

  public static NewVector newVector(Json json, FieldValidationContext at) {
    return union("VectorNameConfig", json, value -> VectorConfigReader.added(value, at));
  }

  /** Reads a request to create a collection. */
  @SuppressWarnings("NullAway") // javac drops the @Nullable in the type of `metadata`
  public static NewCollection create(Json json, FieldValidationContext at) {
    var fields = withOldNames(JsonObjectAccessor.of(json, "CreateCollection"));
    return new NewCollection(
        fields.or(
            "vectors",
            v -> VectorConfigReader.vectors(v, at.member("vectors")),
            VectorsConfig.NONE),
        requireNonNullElse(
            fields.optional("sparse_vectors", at, VectorConfigReader::sparse), Map.of()),
        fields.optional("shard_number", JsonValueConverters::u32, at, ValidationRule.atLeast(1)),
        fields.optional("sharding_method", ShardingMethod.class),
        fields.optional(
            "replication_factor", JsonValueConverters::u32, at, ValidationRule.atLeast(1)),
        fields.optional(
            "write_consistency_factor", JsonValueConverters::u32, at, ValidationRule.atLeast(1)),
        fields.optional("on_disk_payload", JsonValueConverters::bool),
        payloadMemory(fields, at.member("payload")),
        requireNonNullElse(
            fields.optional("hnsw_config", at, VectorConfigReader::hnsw), HnswConfig.UNSET),
        requireNonNullElse(
            fields.optional("optimizers_config", at, CollectionRequestReader::optimizers),
            OptimizersConfig.UNSET),
        requireNonNullElse(
            fields.optional("wal_config", at, CollectionRequestReader::wal), WalConfig.UNSET),
        fields.optional("quantization_config", at, QuantizationConfigReader::config),
        fields.optional("strict_mode_config", at, CollectionRequestReader::strictMode),
        fields.values("metadata"),
        idTracker(fields),
        fields.optional("rescoring_strategy", RescoringStrategy.class));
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
        fields.optional("sparse_vectors", at, VectorConfigReader::sparse),
        fields.optional("hnsw_config", at, VectorConfigReader::hnsw),
        fields.optional("optimizers_config", at, CollectionRequestReader::optimizers),
        fields.optional("params", at, CollectionRequestReader::paramsDiff),
        fields.optional("quantization_config", at, QuantizationConfigReader::diff),
        fields.optional("strict_mode_config", at, CollectionRequestReader::strictMode),
        fields.values("metadata"),
        fields.optional("rescoring_strategy", RescoringStrategy.class));
  }

  public static List<AliasAction> aliasActions(Json json, FieldValidationContext at) {
    return JsonObjectAccessor.of(json, "ChangeAliasesOperation")
        .required(
            "actions",
            listOf(
                action -> union("AliasOperations", action, CollectionRequestReader::aliasAction)));
  }

  private static AliasAction aliasAction(Json json) {
    var action = JsonObjectAccessor.of(json, "AliasOperations");
    var kind = action.firstOf(List.of("create_alias", "delete_alias", "rename_alias"));
    var fields = action.required(kind, value -> JsonObjectAccessor.of(value, kind));
    Function<String, String> text = name -> fields.required(name, JsonValueConverters::text);
    return switch (kind) {
      case "create_alias" ->
          new AliasAction.Create(text.apply("collection_name"), text.apply("alias_name"));
      case "delete_alias" -> new AliasAction.Delete(text.apply("alias_name"));
      default -> new AliasAction.Rename(text.apply("old_alias_name"), text.apply("new_alias_name"));
    };
  }

  private static JsonObjectAccessor withOldNames(JsonObjectAccessor fields) {
    return fields
        .alias("optimizers_config", "optimizer_config")
        .alias("quantization_config", "quantization");
  }

  private static OptimizersConfig optimizers(Json json, FieldValidationContext at) {
    var fields =
        JsonObjectAccessor.of(json, "OptimizersConfigDiff")
            .alias("max_segment_size", "max_segment_size_kb")
            .alias("memmap_threshold", "memmap_threshold_kb")
            .alias("indexing_threshold", "indexing_threshold_kb");
    return fields.settings(
        OptimizersConfig.class,
        at,
        Map.of(
            "max_optimization_threads",
            () -> fields.optional("max_optimization_threads", CollectionRequestReader::threads)));
  }

  private static OptimizationThreads threads(Json json) {
    return union(
        "MaxOptimizationThreads",
        json,
        value ->
            value instanceof Json.Text(var word) && word.equals("auto")
                ? new OptimizationThreads.Auto()
                : new OptimizationThreads.Fixed(JsonValueConverters.count(value)));
  }

  private static WalConfig wal(Json json, FieldValidationContext at) {
    return JsonObjectAccessor.of(json, "WalConfigDiff").settings(WalConfig.class, at);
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
        fields.optional("hnsw_config", at, VectorConfigReader::hnsw),
        fields.optional("quantization_config", at, QuantizationConfigReader::diff),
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

  private static StrictModeConfig strictMode(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "StrictModeConfig");
    return fields.settings(
        StrictModeConfig.class,
        at,
        Map.of(
            "multivector_max_vectors",
                () -> fields.optional("multivector_config", at, limits("max_vectors")),
            "sparse_max_length", () -> fields.optional("sparse_config", at, limits("max_length"))));
  }

  /** Reads strict mode limits by vector name; {@code member} is the JSON field of each limit. */
  private static Validating<Map<String, Long>> limits(String member) {
    return (json, at) -> {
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
    };
  }
}
