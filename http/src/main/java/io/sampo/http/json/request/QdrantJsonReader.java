package io.sampo.http.json.request;

import static java.util.Objects.requireNonNullElse;

import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.Filter;
import io.sampo.storage.qdrant.QdrantJson;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.WalConfig;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Reads the settings and filters in Qdrant's files with the parsers of the REST API. */
public final class QdrantJsonReader implements QdrantJson {
  public static final QdrantJson INSTANCE = new QdrantJsonReader();

  @Override
  public CollectionConfig config(Map<String, @Nullable Object> config) {
    return read(config, QdrantJsonReader::collection);
  }

  @Override
  public FieldSchema index(Object schema) {
    var request = Map.of("field_name", "field", "field_schema", schema);
    return Objects.requireNonNull(read(request, FieldSchemaReader::read).schema());
  }

  @Override
  public Filter filter(Map<String, @Nullable Object> filter) {
    return read(filter, FilterReader::filter);
  }

  /**
   * Reads a stored collection configuration with the parser for create requests. The two formats
   * have the same fields, except that a create request has the fields of "params" at the top level.
   */
  private static CollectionConfig collection(Json json, FieldValidationContext at) {
    var members = new LinkedHashMap<>(JsonValueConverters.object(json));
    members.putAll(
        JsonObjectAccessor.of(json, "CollectionConfig")
            .required("params", JsonValueConverters::object));
    var request = new Json.Obj(members);
    var given = CollectionRequestReader.create(request, at);
    var fields = JsonObjectAccessor.of(request, "CollectionParams");
    return new CollectionConfig(
        new CollectionParams(
            given.vectors(),
            given.sparseVectors(),
            requireNonNullElse(given.shardNumber(), 1),
            given.shardingMethod(),
            requireNonNullElse(given.replicationFactor(), 1),
            requireNonNullElse(given.writeConsistencyFactor(), 1),
            fields.optional("read_fan_out_factor", JsonValueConverters::u32),
            fields.optional("read_fan_out_delay_ms", JsonValueConverters::count),
            requireNonNullElse(given.onDiskPayload(), true),
            given.payloadMemory(),
            given.idTracker(),
            null,
            null),
        given.hnsw().over(HnswConfig.DEFAULTS),
        given.optimizers().over(OptimizersConfig.DEFAULTS),
        given.wal().over(WalConfig.DEFAULTS),
        given.quantization(),
        given.strictMode(),
        given.metadata(),
        RescoringStrategy.stored(given.rescoring()));
  }

  private static <T> T read(Object value, BiFunction<Json, FieldValidationContext, T> reader) {
    var at = FieldValidationContext.root();
    try {
      var result = reader.apply(json(value), at);
      if (!at.violations().isEmpty()) {
        throw new IllegalArgumentException(at.violations().toString());
      }
      return result;
    } catch (JsonFormatException e) {
      throw new IllegalArgumentException(e.text(), e);
    }
  }

  private static Json json(@Nullable Object value) {
    return switch (value) {
      case null -> new Json.Null();
      case Boolean bool -> new Json.Bool(bool);
      case Long number -> new Json.Int(number);
      case BigInteger number -> new Json.UnsignedInt(number.longValue());
      case Double number when Double.isFinite(number) -> new Json.Real(number);
      case String text -> new Json.Text(text);
      case byte[] uuid -> new Json.Text(HexFormat.of().formatHex(uuid));
      case List<?> list -> new Json.Arr(list.stream().map(QdrantJsonReader::json).toList());
      case Map<?, ?> map -> {
        var members = new LinkedHashMap<String, Json>();
        map.forEach((name, member) -> members.put((String) name, json(member)));
        yield new Json.Obj(members);
      }
      default -> throw new JsonFormatException("not a JSON value: " + value);
    };
  }
}
