package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the configuration of dense and sparse vectors. */
final class VectorConfigReader {
  private enum Comparator {
    MAX_SIM
  }

  private VectorConfigReader() {}

  /** Reads the configuration of one unnamed vector, or a map of named ones. */
  static VectorsConfig vectors(Json json, FieldValidationContext at) {
    return union(
        "VectorsConfig",
        json,
        value ->
            value instanceof Json.Obj object && isOneVector(object.members())
                ? VectorsConfig.unnamed(params(value, at))
                : new VectorsConfig(
                    false, JsonValueConverters.map(value, each -> params(each, at.member("?")))));
  }

  /** Returns true if the object configures one unnamed vector, not a vector named "size". */
  private static boolean isOneVector(Map<String, Json> members) {
    return members.containsKey("size") && !(members.get("size") instanceof Json.Obj);
  }

  private static VectorParams params(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "VectorParams");
    int size = fields.required("size", VectorConfigReader::size);
    at.check(Integer.toUnsignedLong(size), "size", RequestValidationLimits.VECTOR_SIZE);
    return new VectorParams(
        size,
        fields.required("distance", Distance.class),
        fields.optional("hnsw_config", at, VectorConfigReader::hnsw),
        fields
            .alias("quantization_config", "quantization")
            .optional("quantization_config", at, QuantizationConfigReader::config),
        fields.optional("on_disk", JsonValueConverters::bool),
        denseMemory(fields, at),
        fields.optional("datatype", Datatype.class),
        fields.optional("multivector_config", VectorConfigReader::multivector) != null);
  }

  /** Reads the dimension. As in Qdrant, zero is a format error, not a validation error. */
  private static int size(Json json) {
    int size = JsonValueConverters.smallCount(json);
    if (size == 0) {
      throw new JsonFormatException("invalid value: integer `0`, expected a nonzero u64");
    }
    return size;
  }

  private static Comparator multivector(Json json) {
    return JsonObjectAccessor.of(json, "MultiVectorConfig")
        .required("comparator", Comparator.class);
  }

  static @Nullable Memory denseMemory(JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.optional(
        "memory", VectorConfigReader::memory, at, RequestValidationLimits.DENSE_VECTOR_MEMORY);
  }

  static Memory memory(Json json) {
    return JsonValueConverters.enumValue(json, Memory.class);
  }

  /** Reads HNSW settings. Absent fields stay unset. */
  static HnswConfig hnsw(Json json, FieldValidationContext at) {
    return JsonObjectAccessor.of(json, "HnswConfig")
        .alias("full_scan_threshold", "full_scan_threshold_kb")
        .settings(HnswConfig.class, at);
  }

  static Map<String, SparseVectorParams> sparse(Json json, FieldValidationContext at) {
    return JsonValueConverters.map(json, params -> sparseParams(params, at.element(0)));
  }

  private static SparseVectorParams sparseParams(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SparseVectorParams");
    return new SparseVectorParams(
        fields.optional("index", at, VectorConfigReader::sparseIndex),
        fields.optional("modifier", Modifier.class));
  }

  private static SparseVectorParams.Index sparseIndex(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SparseIndexParams");
    return fields.settings(
        SparseVectorParams.Index.class, at, Map.of("datatype", () -> sparseDatatype(fields, at)));
  }

  private static @Nullable Datatype sparseDatatype(
      JsonObjectAccessor fields, FieldValidationContext at) {
    return fields.optional(
        "datatype",
        type -> JsonValueConverters.enumValue(type, Datatype.class),
        at,
        RequestValidationLimits.SPARSE_DATATYPE);
  }

  /** Reads a named vector to add to a collection. If both types are given, dense is used. */
  static NewVector added(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "VectorNameConfig");
    return fields.has("dense")
        ? fields.required("dense", at, VectorConfigReader::addedDense)
        : fields.required("sparse", at, VectorConfigReader::addedSparse);
  }

  private static NewVector addedDense(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "DenseVectorNameConfig");
    int size = fields.required("size", JsonValueConverters::smallCount);
    at.check(Integer.toUnsignedLong(size), "size", RequestValidationLimits.VECTOR_SIZE);
    return new NewVector.Dense(
        size,
        fields.required("distance", Distance.class),
        fields.optional("multivector_config", VectorConfigReader::multivector) != null,
        fields.optional("datatype", Datatype.class));
  }

  private static NewVector addedSparse(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SparseVectorNameConfig");
    return new NewVector.Sparse(
        fields.optional("modifier", Modifier.class), sparseDatatype(fields, at));
  }
}
