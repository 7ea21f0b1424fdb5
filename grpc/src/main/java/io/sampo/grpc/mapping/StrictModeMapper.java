package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.bool;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.number;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.set;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.setInt;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.unsigned;

import io.sampo.proto.Collections;
import io.sampo.storage.schema.StrictModeConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps strict mode settings between protobuf and the model. */
final class StrictModeMapper {
  private StrictModeMapper() {}

  static StrictModeConfig config(Collections.StrictModeConfig strict) {
    return new StrictModeConfig(
        bool(strict.hasEnabled(), strict.getEnabled()),
        unsigned(strict.hasMaxQueryLimit(), strict.getMaxQueryLimit()),
        unsigned(strict.hasMaxTimeout(), strict.getMaxTimeout()),
        bool(strict.hasUnindexedFilteringRetrieve(), strict.getUnindexedFilteringRetrieve()),
        bool(strict.hasUnindexedFilteringUpdate(), strict.getUnindexedFilteringUpdate()),
        unsigned(strict.hasSearchMaxHnswEf(), strict.getSearchMaxHnswEf()),
        bool(strict.hasSearchAllowExact(), strict.getSearchAllowExact()),
        strict.hasSearchMaxOversampling() ? (double) strict.getSearchMaxOversampling() : null,
        number(strict.hasUpsertMaxBatchsize(), strict.getUpsertMaxBatchsize()),
        number(strict.hasSearchMaxBatchsize(), strict.getSearchMaxBatchsize()),
        number(strict.hasMaxCollectionVectorSizeBytes(), strict.getMaxCollectionVectorSizeBytes()),
        number(
            strict.hasMaxCollectionPayloadSizeBytes(), strict.getMaxCollectionPayloadSizeBytes()),
        number(strict.hasMaxPointsCount(), strict.getMaxPointsCount()),
        unsigned(strict.hasReadRateLimit(), strict.getReadRateLimit()),
        unsigned(strict.hasWriteRateLimit(), strict.getWriteRateLimit()),
        number(strict.hasFilterMaxConditions(), strict.getFilterMaxConditions()),
        number(strict.hasConditionMaxSize(), strict.getConditionMaxSize()),
        strict.hasMultivectorConfig() ? multi(strict.getMultivectorConfig()) : null,
        strict.hasSparseConfig() ? sparse(strict.getSparseConfig()) : null,
        number(strict.hasMaxPayloadIndexCount(), strict.getMaxPayloadIndexCount()),
        unsigned(strict.hasMaxResidentMemoryPercent(), strict.getMaxResidentMemoryPercent()),
        bool(strict.hasRequireTenantFilter(), strict.getRequireTenantFilter()));
  }

  private static @Nullable Map<String, Long> multi(Collections.StrictModeMultivectorConfig config) {
    var result = new LinkedHashMap<String, Long>();
    config
        .getMultivectorConfigMap()
        .forEach((name, limit) -> {
          if (limit.hasMaxVectors()) {
            result.put(name, OptionalProtoFieldMapper.saturated(limit.getMaxVectors()));
          }
        });
    return result;
  }

  private static @Nullable Map<String, Long> sparse(Collections.StrictModeSparseConfig config) {
    var result = new LinkedHashMap<String, Long>();
    config
        .getSparseConfigMap()
        .forEach((name, limit) -> {
          if (limit.hasMaxLength()) {
            result.put(name, OptionalProtoFieldMapper.saturated(limit.getMaxLength()));
          }
        });
    return result;
  }

  static Collections.StrictModeConfig config(StrictModeConfig strict) {
    var result = Collections.StrictModeConfig.newBuilder();
    set(strict.enabled(), result::setEnabled);
    setInt(strict.maxQueryLimit(), result::setMaxQueryLimit);
    setInt(strict.maxTimeout(), result::setMaxTimeout);
    set(strict.unindexedFilteringRetrieve(), result::setUnindexedFilteringRetrieve);
    set(strict.unindexedFilteringUpdate(), result::setUnindexedFilteringUpdate);
    setInt(strict.searchMaxHnswEf(), result::setSearchMaxHnswEf);
    set(strict.searchAllowExact(), result::setSearchAllowExact);
    set(
        strict.searchMaxOversampling(),
        value -> result.setSearchMaxOversampling(value.floatValue()));
    set(strict.upsertMaxBatchsize(), result::setUpsertMaxBatchsize);
    set(strict.searchMaxBatchsize(), result::setSearchMaxBatchsize);
    set(strict.maxCollectionVectorSizeBytes(), result::setMaxCollectionVectorSizeBytes);
    set(strict.maxCollectionPayloadSizeBytes(), result::setMaxCollectionPayloadSizeBytes);
    set(strict.maxPointsCount(), result::setMaxPointsCount);
    setInt(strict.readRateLimit(), result::setReadRateLimit);
    setInt(strict.writeRateLimit(), result::setWriteRateLimit);
    set(strict.filterMaxConditions(), result::setFilterMaxConditions);
    set(strict.conditionMaxSize(), result::setConditionMaxSize);
    set(strict.maxPayloadIndexCount(), result::setMaxPayloadIndexCount);
    setInt(strict.maxResidentMemoryPercent(), result::setMaxResidentMemoryPercent);
    set(strict.requireTenantFilter(), result::setRequireTenantFilter);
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
