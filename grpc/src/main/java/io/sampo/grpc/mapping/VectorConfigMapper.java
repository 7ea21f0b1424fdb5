package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.CollectionDiff.VectorDiff;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Maps dense and sparse vector configurations between protobuf and the model. */
public final class VectorConfigMapper {

  private VectorConfigMapper() {}

  static VectorsConfig vectors(Collections.VectorsConfig config) {
    return switch (config.getConfigCase()) {
      case PARAMS -> VectorsConfig.unnamed(params(config.getParams()));
      case PARAMS_MAP ->
          new VectorsConfig(
              false, mapValues(config.getParamsMap().getMapMap(), VectorConfigMapper::params));
      case CONFIG_NOT_SET -> VectorsConfig.NONE;
    };
  }

  private static VectorParams params(Collections.VectorParams params) {
    return ProtoFields.read(
        params, VectorParams.class, Map.of("multivector", () -> multivector(params)));
  }

  private static boolean multivector(Message vector) {
    var config = ProtoFields.get(vector, "multivector_config", Collections.MultiVectorConfig.class);
    if (config != null && config.getComparator() != Collections.MultiVectorComparator.MaxSim) {
      throw new InvalidArgumentException(
          "Unknown multivector comparator: " + config.getComparatorValue());
    }
    return config != null;
  }

  private static <M, R> Map<String, R> mapValues(Map<String, M> messages, Function<M, R> mapper) {
    var byName = new LinkedHashMap<String, R>();
    messages.forEach((name, message) -> byName.put(name, mapper.apply(message)));
    return byName;
  }

  static Map<String, SparseVectorParams> sparse(Collections.SparseVectorConfig config) {
    return mapValues(
        config.getMapMap(), params -> ProtoFields.read(params, SparseVectorParams.class));
  }

  static Map<String, VectorDiff> diff(Collections.VectorsConfigDiff config) {
    return switch (config.getConfigCase()) {
      case PARAMS -> Map.of(VectorsConfig.UNNAMED, diff(config.getParams()));
      case PARAMS_MAP -> mapValues(config.getParamsMap().getMapMap(), VectorConfigMapper::diff);
      case CONFIG_NOT_SET -> throw new InvalidArgumentException("Malformed vectors config diff");
    };
  }

  private static VectorDiff diff(Collections.VectorParamsDiff diff) {
    return ProtoFields.read(
        diff,
        VectorDiff.class,
        Map.of(
            "quantization",
            () -> ProtoFields.get(diff, "quantization_config", QuantizationDiff.class)));
  }

  /** Maps a request to add a named vector to a collection. */
  public static NewVector newVector(Points.CreateVectorNameRequest create) {
    return switch (create.getVectorConfigCase()) {
      case DENSE_CONFIG -> {
        var dense = create.getDenseConfig();
        yield ProtoFields.read(
            dense, NewVector.Dense.class, Map.of("multivector", () -> multivector(dense)));
      }
      case SPARSE_CONFIG -> ProtoFields.read(create.getSparseConfig(), NewVector.Sparse.class);
      case VECTORCONFIG_NOT_SET -> throw new InvalidArgumentException("vector_config is missing");
    };
  }

  static Collections.VectorsConfig vectors(VectorsConfig config) {
    var result = Collections.VectorsConfig.newBuilder();
    if (config.single()) {
      return result.setParams(params(config.byName().values().iterator().next())).build();
    }
    var byName = result.getParamsMapBuilder();
    config.byName().forEach((name, params) -> byName.putMap(name, params(params)));
    return result.build();
  }

  private static Collections.VectorParams params(VectorParams params) {
    var result = Collections.VectorParams.newBuilder();
    ProtoFields.write(params, result, "multivector");
    if (params.multivector()) {
      result.setMultivectorConfig(
          Collections.MultiVectorConfig.newBuilder()
              .setComparator(Collections.MultiVectorComparator.MaxSim));
    }
    return result.build();
  }

  static Collections.SparseVectorConfig sparse(Map<String, SparseVectorParams> byName) {
    var result = Collections.SparseVectorConfig.newBuilder();
    byName.forEach((name, params) ->
        result.putMap(
            name, ProtoFields.write(params, Collections.SparseVectorParams.newBuilder()).build()));
    return result.build();
  }
}
