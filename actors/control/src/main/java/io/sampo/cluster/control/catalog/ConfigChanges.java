package io.sampo.cluster.control.catalog;

import static io.sampo.storage.model.RejectedException.badInput;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UnknownVector;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionDiff.ParamsDiff;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.CollectionDiff.VectorDiff;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.InvalidSettingException;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Changes a collection's configuration. Each method returns the result, which may equal the old
 * one, or throws a {@link RejectedException}.
 */
final class ConfigChanges {
  private ConfigChanges() {}

  /** Applies a PATCH request: sections are merged field by field, and metadata key by key. */
  static CollectionConfig merge(CollectionConfig config, CollectionDiff diff) {
    var vectors =
        merge(config.params().vectors().byName(), diff.vectors(), ConfigChanges::mergeDense);
    var sparse =
        merge(config.params().sparseVectors(), diff.sparseVectors(), ConfigChanges::mergeSparse);
    var merged =
        new CollectionConfig(
            merge(
                config.params(),
                new VectorsConfig(config.params().vectors().single(), vectors),
                sparse,
                diff.params()),
            diff.hnsw() == null ? config.hnsw() : diff.hnsw().over(config.hnsw()),
            diff.optimizers() == null
                ? config.optimizers()
                : diff.optimizers().over(config.optimizers()),
            config.wal(),
            merge(config.quantization(), diff.quantization()),
            merge(config.strictMode(), diff.strictMode()),
            metadata(config.metadata(), diff.metadata()),
            diff.rescoring() == null
                ? config.rescoring()
                : RescoringStrategy.stored(diff.rescoring()),
            config.settings(),
            config.versions());
    try {
      return merged.withSettingsFrom(diff.metadata());
    } catch (InvalidSettingException e) {
      throw badInput(e.getMessage());
    }
  }

  private static <V, D> Map<String, V> merge(
      Map<String, V> vectors, @Nullable Map<String, D> diffs, BiFunction<V, D, V> mergeOne) {
    var merged = new LinkedHashMap<>(vectors);
    for (var diff : Objects.requireNonNullElse(diffs, Map.<String, D>of()).entrySet()) {
      var old = merged.get(diff.getKey());
      if (old == null) {
        throw new RejectedException(
            new UnknownVector(diff.getKey(), merged.keySet()).notExisting());
      }
      merged.put(diff.getKey(), mergeOne.apply(old, diff.getValue()));
    }
    return merged;
  }

  private static <T> @Nullable T orElse(@Nullable T given, @Nullable T old) {
    return given == null ? old : given;
  }

  private static VectorParams mergeDense(VectorParams old, VectorDiff diff) {
    return new VectorParams(
        old.size(),
        old.distance(),
        diff.hnswConfig() == null
            ? old.hnswConfig()
            : diff.hnswConfig()
                .over(old.hnswConfig() == null ? HnswConfig.UNSET : old.hnswConfig()),
        merge(old.quantizationConfig(), diff.quantization()),
        orElse(diff.onDisk(), old.onDisk()),
        orElse(diff.memory(), old.memory()),
        old.datatype(),
        old.multivector());
  }

  private static SparseVectorParams mergeSparse(SparseVectorParams old, SparseVectorParams diff) {
    var oldIndex = old.index();
    var newIndex = diff.index();
    var index =
        newIndex == null || oldIndex == null
            ? orElse(newIndex, oldIndex)
            : new SparseVectorParams.Index(
                orElse(newIndex.fullScanThreshold(), oldIndex.fullScanThreshold()),
                orElse(newIndex.onDisk(), oldIndex.onDisk()),
                orElse(newIndex.memory(), oldIndex.memory()),
                orElse(newIndex.datatype(), oldIndex.datatype()));
    return new SparseVectorParams(index, orElse(diff.modifier(), old.modifier()));
  }

  private static CollectionParams merge(
      CollectionParams old,
      VectorsConfig vectors,
      Map<String, SparseVectorParams> sparse,
      @Nullable ParamsDiff given) {
    var diff = given == null ? new ParamsDiff(null, null, null, null, null, null, null) : given;
    return new CollectionParams(
        vectors,
        sparse,
        old.shardNumber(),
        old.shardingMethod(),
        Objects.requireNonNullElse(diff.replicationFactor(), old.replicationFactor()),
        Objects.requireNonNullElse(diff.writeConsistencyFactor(), old.writeConsistencyFactor()),
        orElse(diff.readFanOutFactor(), old.readFanOutFactor()),
        orElse(diff.readFanOutDelayMs(), old.readFanOutDelayMs()),
        Objects.requireNonNullElse(diff.onDiskPayload(), old.onDiskPayload()),
        orElse(diff.payloadMemory(), old.payloadMemory()),
        orElse(diff.idTracker(), old.idTracker()),
        old.createdMicros(),
        diff.replicationFactor() == null || old.factorSource() == null
            ? old.factorSource()
            : CollectionParams.FactorSource.EXPLICIT);
  }

  private static @Nullable QuantizationConfig merge(
      @Nullable QuantizationConfig old, @Nullable QuantizationDiff diff) {
    return switch (diff) {
      case null -> old;
      case QuantizationDiff.Disabled _ -> null;
      case QuantizationDiff.Replace(var config) -> config;
    };
  }

  private static @Nullable StrictModeConfig merge(
      @Nullable StrictModeConfig old, @Nullable StrictModeConfig diff) {
    return diff == null || old == null ? orElse(diff, old) : diff.over(old);
  }

  private static @Nullable Map<String, @Nullable Object> metadata(
      @Nullable Map<String, @Nullable Object> old, @Nullable Map<String, @Nullable Object> diff) {
    if (diff == null) {
      return old;
    }
    var merged = new LinkedHashMap<String, @Nullable Object>();
    if (old != null) {
      merged.putAll(old);
    }
    diff.forEach((key, value) -> {
      if (value == null) {
        merged.remove(key);
      } else {
        merged.put(key, value);
      }
    });
    return merged;
  }

  /** Adds a named vector. Adding an identical one again is a no-op. */
  static CollectionConfig addVector(CollectionConfig config, String name, NewVector vector) {
    var params = config.params();
    var dense = new LinkedHashMap<>(params.vectors().byName());
    var sparse = new LinkedHashMap<>(params.sparseVectors());
    var existing = NewVector.of(params).get(name);
    if (vector.equals(existing)) {
      return config;
    }
    return switch (vector) {
      case NewVector.Dense(var size, var distance, var multi, var datatype) -> {
        if (sparse.containsKey(name)) {
          throw badInput("Vector `" + name + "` already exists as a sparse vector");
        }
        if (existing != null) {
          throw badInput("Vector `" + name + "` already exists with a different configuration");
        }
        dense.put(name, new VectorParams(size, distance, null, null, null, null, datatype, multi));
        yield withVectors(config, new VectorsConfig(false, dense), sparse);
      }
      case NewVector.Sparse(var modifier, var datatype) -> {
        if (dense.containsKey(name)) {
          throw badInput("Vector `" + name + "` already exists as a dense vector");
        }
        if (name.isEmpty()) {
          throw badInput("Sparse vector name cannot be empty");
        }
        if (existing != null) {
          throw badInput(
              "Sparse vector `" + name + "` already exists with a different configuration");
        }
        var index =
            datatype == null ? null : new SparseVectorParams.Index(null, null, null, datatype);
        sparse.put(name, new SparseVectorParams(index, modifier));
        yield withVectors(config, params.vectors(), sparse);
      }
    };
  }

  /** Removes a named vector, if it exists. */
  static CollectionConfig dropVector(CollectionConfig config, String name) {
    var vectors = new LinkedHashMap<>(config.params().vectors().byName());
    var sparse = new LinkedHashMap<>(config.params().sparseVectors());
    boolean single = config.params().vectors().single() && !vectors.containsKey(name);
    vectors.remove(name);
    sparse.remove(name);
    return withVectors(config, new VectorsConfig(single, vectors), sparse);
  }

  private static CollectionConfig withVectors(
      CollectionConfig config, VectorsConfig vectors, Map<String, SparseVectorParams> sparse) {
    return config.withParams(merge(config.params(), vectors, sparse, null));
  }
}
