package io.sampo.http.json.request;

import io.sampo.cluster.data.collection.api.RequestLimits;
import io.sampo.http.json.FormatException;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFields;
import io.sampo.http.json.JsonValues;
import io.sampo.http.json.ValidationPath;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the configuration of dense and sparse vectors. */
final class VectorConfigReader {
  private enum Comparator {
    MAX_SIM
  }

  private VectorConfigReader() {}

  /** Reads the configuration of one unnamed vector, or a map of named ones. */
  static VectorsConfig vectors(Json json, ValidationPath at) {
    return JsonValues.variant(
        JsonValues.noVariantOf("VectorsConfig"),
        json,
        value ->
            value instanceof Json.Obj(var members) && isOneVector(members)
                ? VectorsConfig.unnamed(params(value, at))
                : new VectorsConfig(
                    false, JsonValues.map(value, each -> params(each, at.member("?")))));
  }

  /** Tells a single vector's {@code size} field from a vector named "size", which is an object. */
  private static boolean isOneVector(Map<String, Json> members) {
    return members.containsKey("size") && !(members.get("size") instanceof Json.Obj);
  }

  private static VectorParams params(Json json, ValidationPath at) {
    var fields = JsonFields.of(json, "VectorParams");
    int size = fields.required("size", VectorConfigReader::size);
    at.check(Integer.toUnsignedLong(size), "size", RequestLimits.VECTOR_SIZE);
    return new VectorParams(
        size,
        fields.required("distance", distance -> JsonValues.enumValue(distance, Distance.class)),
        fields.optional("hnsw_config", hnsw -> hnsw(hnsw, at.member("hnsw_config"))),
        fields
            .alias("quantization_config", "quantization")
            .optional(
                "quantization_config",
                config -> QuantizationReader.config(config, at.member("quantization_config"))),
        fields.optional("on_disk", JsonValues::bool),
        denseMemory(fields, at),
        fields.optional("datatype", type -> JsonValues.enumValue(type, Datatype.class)),
        fields.optional("multivector_config", VectorConfigReader::multivector) != null);
  }

  /** Reads the dimension. As in Qdrant, zero is a format error, not a validation error. */
  private static int size(Json json) {
    int size = JsonValues.smallCount(json);
    if (size == 0) {
      throw new FormatException("invalid value: integer `0`, expected a nonzero u64");
    }
    return size;
  }

  private static Comparator multivector(Json json) {
    return JsonFields.of(json, "MultiVectorConfig")
        .required("comparator", word -> JsonValues.enumValue(word, Comparator.class));
  }

  static @Nullable Memory denseMemory(JsonFields fields, ValidationPath at) {
    return fields.optional(
        "memory", VectorConfigReader::memory, at, RequestLimits.DENSE_VECTOR_MEMORY);
  }

  static Memory memory(Json json) {
    return JsonValues.enumValue(json, Memory.class);
  }

  /** Reads HNSW settings. Absent fields stay unset. */
  static HnswConfig hnsw(Json json, ValidationPath at) {
    var fields =
        JsonFields.of(json, "HnswConfig").alias("full_scan_threshold", "full_scan_threshold_kb");
    return new HnswConfig(
        fields.optional("m", JsonValues::count),
        fields.optional("ef_construct", JsonValues::count, at, RequestLimits.EF_CONSTRUCT),
        fields.optional(
            "full_scan_threshold", JsonValues::count, at, RequestLimits.FULL_SCAN_THRESHOLD_KB),
        fields.optional("max_indexing_threads", JsonValues::count),
        fields.optional("on_disk", JsonValues::bool),
        fields.optional("payload_m", JsonValues::count),
        fields.optional("inline_storage", JsonValues::bool),
        fields.optional("memory", VectorConfigReader::memory));
  }

  /** Reads the configuration of sparse vectors by name; validation errors go to {@code at}. */
  static Map<String, SparseVectorParams> sparse(Json json, ValidationPath at) {
    var sparse = new LinkedHashMap<String, SparseVectorParams>();
    JsonValues.map(json, params -> sparseParams(params, at.element(sparse.size())))
        .forEach(sparse::put);
    return sparse;
  }

  private static SparseVectorParams sparseParams(Json json, ValidationPath at) {
    var fields = JsonFields.of(json, "SparseVectorParams");
    return new SparseVectorParams(
        fields.optional("index", index -> sparseIndex(index, at.member("index"))),
        fields.optional("modifier", modifier -> JsonValues.enumValue(modifier, Modifier.class)));
  }

  private static SparseVectorParams.Index sparseIndex(Json json, ValidationPath at) {
    var fields = JsonFields.of(json, "SparseIndexParams");
    return new SparseVectorParams.Index(
        fields.optional("full_scan_threshold", JsonValues::count),
        fields.optional("on_disk", JsonValues::bool),
        fields.optional("memory", VectorConfigReader::memory),
        sparseDatatype(fields, at));
  }

  private static @Nullable Datatype sparseDatatype(JsonFields fields, ValidationPath at) {
    return fields.optional(
        "datatype",
        type -> JsonValues.enumValue(type, Datatype.class),
        at,
        RequestLimits.SPARSE_DATATYPE);
  }

  /** Reads a named vector to add to a collection. If both types are given, dense is used. */
  static NewVector added(Json json, ValidationPath at) {
    return JsonValues.variant(
        JsonValues.noVariantOf("VectorNameConfig"),
        json,
        value -> {
          var fields = JsonFields.of(value, "VectorNameConfig");
          return fields.has("dense")
              ? fields.required("dense", dense -> addedDense(dense, at.member("dense")))
              : fields.required("sparse", sparse -> addedSparse(sparse, at.member("sparse")));
        });
  }

  private static NewVector addedDense(Json json, ValidationPath at) {
    var fields = JsonFields.of(json, "DenseVectorNameConfig");
    int size = fields.required("size", JsonValues::smallCount);
    at.check(Integer.toUnsignedLong(size), "size", RequestLimits.VECTOR_SIZE);
    return new NewVector.Dense(
        size,
        fields.required("distance", distance -> JsonValues.enumValue(distance, Distance.class)),
        fields.optional("multivector_config", VectorConfigReader::multivector) != null,
        fields.optional("datatype", type -> JsonValues.enumValue(type, Datatype.class)));
  }

  private static NewVector addedSparse(Json json, ValidationPath at) {
    var fields = JsonFields.of(json, "SparseVectorNameConfig");
    return new NewVector.Sparse(
        fields.optional("modifier", modifier -> JsonValues.enumValue(modifier, Modifier.class)),
        sparseDatatype(fields, at));
  }
}
