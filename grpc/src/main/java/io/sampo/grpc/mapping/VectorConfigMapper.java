package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.bool;
import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.set;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.storage.schema.CollectionDiff.VectorDiff;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps dense and sparse vector configurations between protobuf and the model. */
public final class VectorConfigMapper {

  private VectorConfigMapper() {}

  static VectorsConfig vectors(Collections.VectorsConfig config) {
    return switch (config.getConfigCase()) {
      case PARAMS -> VectorsConfig.unnamed(params(config.getParams()));
      case PARAMS_MAP -> {
        var byName = new LinkedHashMap<String, VectorParams>();
        config
            .getParamsMap()
            .getMapMap()
            .forEach((name, params) -> byName.put(name, params(params)));
        yield new VectorsConfig(false, byName);
      }
      case CONFIG_NOT_SET -> VectorsConfig.NONE;
    };
  }

  private static VectorParams params(Collections.VectorParams params) {
    return new VectorParams(
        (int) params.getSize(),
        distance(params.getDistance(), params.getDistanceValue()),
        params.hasHnswConfig() ? IndexConfigMapper.hnsw(params.getHnswConfig()) : null,
        params.hasQuantizationConfig()
            ? QuantizationMapper.config(params.getQuantizationConfig())
            : null,
        bool(params.hasOnDisk(), params.getOnDisk()),
        MemoryResidencySettingMapper.memory(params.hasMemory(), params.getMemoryValue()),
        params.hasDatatype() ? datatype(params.getDatatypeValue()) : null,
        multivector(params.hasMultivectorConfig(), params.getMultivectorConfig()));
  }

  private static boolean multivector(boolean given, Collections.MultiVectorConfig config) {
    if (given && config.getComparator() != Collections.MultiVectorComparator.MaxSim) {
      throw new InvalidArgumentException(
          "Unknown multivector comparator: " + config.getComparatorValue());
    }
    return given;
  }

  private static Distance distance(Collections.Distance distance, int number) {
    return switch (distance) {
      case Cosine -> Distance.COSINE;
      case Euclid -> Distance.EUCLID;
      case Dot -> Distance.DOT;
      case Manhattan -> Distance.MANHATTAN;
      case UnknownDistance ->
          throw new InvalidArgumentException("Malformed distance parameter: UnknownDistance");
      case UNRECOGNIZED ->
          throw new InvalidArgumentException("Malformed distance parameter: " + number);
    };
  }

  /** Maps the protobuf enum number of a vector datatype; {@code null} for the default. */
  static @Nullable Datatype datatype(int number) {
    return switch (number) {
      case Collections.Datatype.Default_VALUE -> null;
      case Collections.Datatype.Float32_VALUE -> Datatype.FLOAT32;
      case Collections.Datatype.Uint8_VALUE -> Datatype.UINT8;
      case Collections.Datatype.Float16_VALUE -> Datatype.FLOAT16;
      case Collections.Datatype.Turbo4_VALUE -> Datatype.TURBO4;
      case Collections.Datatype.Turbo8_VALUE -> Datatype.TURBO8;
      case Collections.Datatype.Turbo16_VALUE -> Datatype.TURBO16;
      default -> throw new InvalidArgumentException("Malformed datatype parameter: " + number);
    };
  }

  private static Collections.Datatype datatype(Datatype datatype) {
    return switch (datatype) {
      case FLOAT32 -> Collections.Datatype.Float32;
      case UINT8 -> Collections.Datatype.Uint8;
      case FLOAT16 -> Collections.Datatype.Float16;
      case TURBO4 -> Collections.Datatype.Turbo4;
      case TURBO8 -> Collections.Datatype.Turbo8;
      case TURBO16 -> Collections.Datatype.Turbo16;
    };
  }

  static Map<String, SparseVectorParams> sparse(Collections.SparseVectorConfig config) {
    var byName = new LinkedHashMap<String, SparseVectorParams>();
    config.getMapMap().forEach((name, params) -> byName.put(name, sparse(params)));
    return byName;
  }

  private static SparseVectorParams sparse(Collections.SparseVectorParams params) {
    return new SparseVectorParams(
        params.hasIndex() ? index(params.getIndex()) : null,
        params.hasModifier() ? modifier(params.getModifier(), params.getModifierValue()) : null);
  }

  private static SparseVectorParams.Index index(Collections.SparseIndexConfig index) {
    return new SparseVectorParams.Index(
        OptionalProtoFieldMapper.number(index.hasFullScanThreshold(), index.getFullScanThreshold()),
        bool(index.hasOnDisk(), index.getOnDisk()),
        MemoryResidencySettingMapper.memory(index.hasMemory(), index.getMemoryValue()),
        index.hasDatatype() ? datatype(index.getDatatypeValue()) : null);
  }

  private static Modifier modifier(Collections.Modifier modifier, int number) {
    return switch (modifier) {
      case None -> Modifier.NONE;
      case Idf -> Modifier.IDF;
      case UNRECOGNIZED ->
          throw new InvalidArgumentException("Malformed modifier parameter: " + number);
    };
  }

  static Map<String, VectorDiff> diff(Collections.VectorsConfigDiff config) {
    return switch (config.getConfigCase()) {
      case PARAMS -> Map.of(VectorsConfig.UNNAMED, diff(config.getParams()));
      case PARAMS_MAP -> {
        var byName = new LinkedHashMap<String, VectorDiff>();
        config.getParamsMap().getMapMap().forEach((name, params) -> byName.put(name, diff(params)));
        yield byName;
      }
      case CONFIG_NOT_SET -> throw new InvalidArgumentException("Malformed vectors config diff");
    };
  }

  private static VectorDiff diff(Collections.VectorParamsDiff diff) {
    return new VectorDiff(
        diff.hasHnswConfig() ? IndexConfigMapper.hnsw(diff.getHnswConfig()) : null,
        diff.hasQuantizationConfig() ? QuantizationMapper.diff(diff.getQuantizationConfig()) : null,
        bool(diff.hasOnDisk(), diff.getOnDisk()),
        MemoryResidencySettingMapper.memory(diff.hasMemory(), diff.getMemoryValue()));
  }

  /** Maps a request to add a named vector to a collection. */
  public static NewVector newVector(Points.CreateVectorNameRequest create) {
    return switch (create.getVectorConfigCase()) {
      case DENSE_CONFIG -> {
        var dense = create.getDenseConfig();
        yield new NewVector.Dense(
            (int) dense.getSize(),
            distance(dense.getDistance(), dense.getDistanceValue()),
            multivector(dense.hasMultivectorConfig(), dense.getMultivectorConfig()),
            dense.hasDatatype() ? datatype(dense.getDatatypeValue()) : null);
      }
      case SPARSE_CONFIG -> {
        var sparse = create.getSparseConfig();
        yield new NewVector.Sparse(
            sparse.hasModifier() ? modifier(sparse.getModifier(), sparse.getModifierValue()) : null,
            sparse.hasDatatype() ? datatype(sparse.getDatatypeValue()) : null);
      }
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
    var result = Collections.VectorParams.newBuilder().setSize(params.size());
    result.setDistance(
        switch (params.distance()) {
          case COSINE -> Collections.Distance.Cosine;
          case EUCLID -> Collections.Distance.Euclid;
          case DOT -> Collections.Distance.Dot;
          case MANHATTAN -> Collections.Distance.Manhattan;
        });
    set(params.hnswConfig(), hnsw -> result.setHnswConfig(IndexConfigMapper.hnsw(hnsw)));
    set(
        params.quantizationConfig(),
        quantization -> result.setQuantizationConfig(QuantizationMapper.config(quantization)));
    set(params.onDisk(), result::setOnDisk);
    MemoryResidencySettingMapper.set(params.memory(), result::setMemory);
    set(params.datatype(), datatype -> result.setDatatype(datatype(datatype)));
    if (params.multivector()) {
      result.setMultivectorConfig(
          Collections.MultiVectorConfig.newBuilder()
              .setComparator(Collections.MultiVectorComparator.MaxSim));
    }
    return result.build();
  }

  static Collections.SparseVectorConfig sparse(Map<String, SparseVectorParams> byName) {
    var result = Collections.SparseVectorConfig.newBuilder();
    byName.forEach((name, params) -> result.putMap(name, sparse(params)));
    return result.build();
  }

  private static Collections.SparseVectorParams sparse(SparseVectorParams params) {
    var result = Collections.SparseVectorParams.newBuilder();
    set(params.index(), index -> result.setIndex(index(index)));
    switch (params.modifier()) {
      case NONE -> result.setModifier(Collections.Modifier.None);
      case IDF -> result.setModifier(Collections.Modifier.Idf);
      case null -> {
        // An unset option stays unset in the response.
      }
    }
    return result.build();
  }

  private static Collections.SparseIndexConfig index(SparseVectorParams.Index index) {
    var result = Collections.SparseIndexConfig.newBuilder();
    set(index.fullScanThreshold(), result::setFullScanThreshold);
    set(index.onDisk(), result::setOnDisk);
    MemoryResidencySettingMapper.set(index.memory(), result::setMemory);
    set(index.datatype(), datatype -> result.setDatatype(datatype(datatype)));
    return result.build();
  }
}
