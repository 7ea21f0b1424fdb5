package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.ProtoFields.set;

import com.google.protobuf.Message;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.StrictModeConfig;
import java.util.LinkedHashMap;
import java.util.Map;

/** Maps strict mode settings between protobuf and the model. */
final class StrictModeMapper {
  private StrictModeMapper() {}

  static StrictModeConfig config(Collections.StrictModeConfig strict) {
    return ProtoFields.read(
        strict,
        StrictModeConfig.class,
        Map.of(
            "multivector_max_vectors",
                () ->
                    strict.hasMultivectorConfig()
                        ? limits(
                            strict.getMultivectorConfig().getMultivectorConfigMap(), "max_vectors")
                        : null,
            "sparse_max_length",
                () ->
                    strict.hasSparseConfig()
                        ? limits(strict.getSparseConfig().getSparseConfigMap(), "max_length")
                        : null));
  }

  /** Reads the limit in {@code field} for each vector that has one. */
  private static Map<String, Long> limits(Map<String, ? extends Message> byVector, String field) {
    var result = new LinkedHashMap<String, Long>();
    byVector.forEach((name, limits) ->
        set(ProtoFields.get(limits, field, Long.class), limit -> result.put(name, limit)));
    return result;
  }

  static Collections.StrictModeConfig config(StrictModeConfig strict) {
    var result = Collections.StrictModeConfig.newBuilder();
    ProtoFields.write(strict, result, "multivector_max_vectors", "sparse_max_length");
    if (strict.multivectorMaxVectors() != null) {
      var multi = result.getMultivectorConfigBuilder();
      strict
          .multivectorMaxVectors()
          .forEach((name, limit) ->
              multi.putMultivectorConfig(
                  name,
                  Collections.StrictModeMultivector.newBuilder().setMaxVectors(limit).build()));
    }
    if (strict.sparseMaxLength() != null) {
      var sparse = result.getSparseConfigBuilder();
      strict
          .sparseMaxLength()
          .forEach((name, limit) ->
              sparse.putSparseConfig(
                  name, Collections.StrictModeSparse.newBuilder().setMaxLength(limit).build()));
    }
    return result.build();
  }
}
