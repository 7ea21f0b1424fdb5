package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Kind;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.storage.index.field.NestedFieldPathResolver;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RecordFields;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.TextIndexLanguages;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.math.BigInteger;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Validates the header of a snapshot or backup, independently of the restore target. Settings have
 * the same rules as in the create requests. The input is untrusted, so any field may be null
 * regardless of its annotations.
 */
public final class SnapshotHeaderValidator {
  /** The most shards that a restored shard key may have, the same as for a new key. */
  private static final int MAX_SHARDS_PER_KEY = 10_000;

  /** Maximum JSON nesting depth, the same as for requests. */
  private static final int MAX_DEPTH = 128;

  private final ValidationErrors violations = new ValidationErrors();

  private SnapshotHeaderValidator() {}

  public static void check(SnapshotHeader header) throws BadSnapshotException {
    var structure = new SnapshotHeaderValidator();
    structure.checkStructure(header);
    structure.enforce("its header is invalid: ");
    for (var content : header.collections()) {
      var collection = new SnapshotHeaderValidator();
      collection.content(content);
      collection.enforce("the settings of collection `" + content.name() + "` are invalid: ");
    }
  }

  private void enforce(String subject) throws BadSnapshotException {
    if (!violations.isEmpty()) {
      throw new BadSnapshotException(subject + violations);
    }
  }

  private void checkStructure(SnapshotHeader header) {
    present("kind", header.kind());
    var names = new HashSet<String>();
    if (present("collections", header.collections())) {
      check(
          header.kind() == Kind.NODE || header.collections().size() == 1,
          "collections",
          "must be exactly one");
      for (var content : header.collections()) {
        if (present("collection", content) && present("name", content.name())) {
          check(names.add(content.name()), content.name(), "is listed twice");
        }
      }
    }
    if (present("aliases", header.aliases())) {
      check(
          header.kind() == Kind.NODE || header.aliases().isEmpty(),
          "aliases",
          "belong to full snapshots only");
      check(
          names.containsAll(header.aliases().values()),
          "aliases",
          "must refer to collections of the snapshot");
    }
  }

  private void content(Content content) {
    if (present("config", content.config())) {
      config(content.config());
    }
    if (present("indexes", content.indexes())) {
      content.indexes().forEach(this::index);
    }
    present("keys", content.keys());
    present("shards", content.shards());
    content.keyProperties().forEach(this::keyProperties);
    if (violations.isEmpty()) {
      shards(content);
    }
  }

  private void keyProperties(ShardKeyProperties key) {
    if (present("keyProperties", key) && present("keyProperties.key", key.key())) {
      var path = "keyProperties." + key.key().shown();
      violations.between(path + ".shards", (long) key.shards(), 1, MAX_SHARDS_PER_KEY);
      check(key.replicas() == null || key.replicas() > 0, path, "has no replicas");
    }
  }

  private void shards(Content content) {
    var params = content.config().params();
    boolean keyed = params.shardingMethod() == ShardingMethod.CUSTOM;
    check(
        keyed || (content.keys().isEmpty() && content.keyProperties().isEmpty()),
        "keys",
        "need custom sharding");
    check(
        keyed || content.shardCount() == params.shardNumber(),
        "shard_number",
        "differs from the number of shards");
    var shardsOfKeys = shardsOfKeys(content);
    var seen = new HashSet<Integer>();
    for (Integer shard : content.shards()) {
      check(
          shard != null
              && seen.add(shard)
              && (keyed
                  ? shardsOfKeys.contains(shard)
                  : shard >= 0 && shard < params.shardNumber()),
          "shards",
          "shard " + shard + " is listed twice or does not belong to the collection");
      if (!violations.isEmpty()) {
        return;
      }
    }
  }

  private Set<Integer> shardsOfKeys(Content content) {
    var keys = new HashSet<>();
    var shards = new HashSet<Integer>();
    for (ShardKeyEntry key : content.keys()) {
      if (present("keys", key) && present("keys.key", key.key())) {
        var path = "keys." + key.key().shown();
        check(keys.add(key.key()), path, "is listed twice");
        violations.between(path + ".shards", (long) key.shards().size(), 1, MAX_SHARDS_PER_KEY);
        check(
            key.shards().stream().allMatch(n -> Objects.nonNull(n) && n >= 0 && shards.add(n)),
            path,
            "has an invalid shard number");
      }
    }
    return shards;
  }

  /** Returns true if the value is present, and records a violation otherwise. */
  private boolean present(String path, @Nullable Object value) {
    check(value != null, path, "is missing");
    return value != null;
  }

  private void check(boolean valid, String path, String violation) {
    if (!valid) {
      violations.add(path, violation);
    }
  }

  private void bounded(String path, Record settings) {
    for (var field : RecordFields.of(settings.getClass())) {
      violations.bounded(path + "." + field.name(), field, field.valueIn(settings));
    }
  }

  /** Checks a section in which every setting that has a default must be set. */
  private <R extends Record> void complete(String path, R section, UnaryOperator<R> filled) {
    if (present(path, section)) {
      check(section.equals(filled.apply(section)), path, "is incomplete");
      bounded(path, section);
    }
  }

  private void config(CollectionConfig config) {
    if (present("params", config.params())) {
      params(config.params());
    }
    complete("hnsw_config", config.hnsw(), hnsw -> hnsw.over(HnswConfig.DEFAULTS));
    complete("optimizers_config", config.optimizers(), all -> all.over(OptimizersConfig.DEFAULTS));
    complete("wal_config", config.wal(), wal -> wal.over(WalConfig.DEFAULTS));
    quantization("quantization_config", config.quantization());
    strictMode(Objects.requireNonNullElse(config.strictMode(), StrictModeConfig.UNSET));
    check(isJson(config.metadata(), 0), "metadata", "is nested too deeply or out of range");
  }

  private void params(CollectionParams params) {
    violations.atLeast("shard_number", params.shardNumber(), 1);
    violations.atLeast("replication_factor", params.replicationFactor(), 1);
    violations.atLeast("write_consistency_factor", params.writeConsistencyFactor(), 1);
    check(params.payloadMemory() != Memory.PINNED, "payload.memory", "cannot be `pinned`");
    if (present("vectors", params.vectors())) {
      var dense = params.vectors().byName();
      check(
          !params.vectors().single() || dense.keySet().equals(Set.of(VectorsConfig.UNNAMED)),
          "vectors",
          "must be one unnamed vector");
      dense.forEach(this::dense);
      params.sparseVectors().forEach(this::sparse);
      check(
          params.sparseVectors().keySet().stream().noneMatch(dense::containsKey),
          "sparse_vectors",
          "a name is also that of a dense vector");
    }
  }

  private void dense(String name, VectorParams vector) {
    var path = name.isEmpty() ? "vectors" : "vectors." + name;
    violations.vectorName(path, name);
    if (present(path, vector)) {
      RequestValidationLimits.VECTOR_SIZE.check(violations, path + ".size", (long) vector.size());
      present(path + ".distance", vector.distance());
      bounded(
          path + ".hnsw_config", Objects.requireNonNullElse(vector.hnswConfig(), HnswConfig.UNSET));
      quantization(path + ".quantization_config", vector.quantizationConfig());
      check(vector.memory() != Memory.PINNED, path + ".memory", "cannot be `pinned`");
    }
  }

  private void sparse(String name, SparseVectorParams vector) {
    var path = "sparse_vectors." + name;
    violations.vectorName(path, name);
    check(!name.isEmpty(), path, "the name cannot be empty");
    if (present(path, vector) && vector.index() != null) {
      var datatype = vector.index().datatype();
      check(
          datatype == null || !datatype.name().startsWith("TURBO"),
          path + ".index.datatype",
          "is not supported for sparse vectors");
    }
  }

  private void quantization(String path, @Nullable QuantizationConfig config) {
    if (config instanceof QuantizationConfig.Scalar scalar) {
      bounded(path, scalar);
    } else if (config instanceof QuantizationConfig.Product product) {
      present(path + ".compression", product.compression());
    }
  }

  private void strictMode(StrictModeConfig strict) {
    bounded("strict_mode_config", strict);
    limits("strict_mode_config.multivector_config", strict.multivectorMaxVectors());
    limits("strict_mode_config.sparse_config", strict.sparseMaxLength());
  }

  private void limits(String path, @Nullable Map<String, Long> byVector) {
    if (byVector != null) {
      for (var limit : byVector.values()) {
        present(path, limit);
        violations.atLeast(path, limit, 1);
      }
    }
  }

  private static boolean isJson(@Nullable Object value, int depth) {
    return switch (value) {
      case Map<?, ?> map -> isJson(map.values(), depth);
      case Collection<?> all ->
          depth < MAX_DEPTH && all.stream().allMatch(each -> isJson(each, depth + 1));
      case BigInteger number -> number.bitLength() <= Long.SIZE;
      case Double number -> Double.isFinite(number);
      case null, default -> true;
    };
  }

  private void index(String field, FieldSchema schema) {
    var path = "payload_schema." + field;
    if (!present(path, schema)
        || !present(path + ".type", schema.type())
        || !present(path + ".params", schema.params())) {
      return;
    }
    try {
      NestedFieldPathResolver.check(JsonPath.of(field), schema);
    } catch (RejectedException | IllegalArgumentException e) {
      violations.add(path, String.valueOf(e.getMessage()));
    }
    var params = schema.params();
    check(
        !Objects.equals(params.lookup(), false) || !Objects.equals(params.range(), false),
        path,
        RequestValidationLimits.NO_LOOKUP_OR_RANGE);
    var stopwords = schema.text().stopwords();
    check(
        stopwords == null
            || (TextIndexLanguages.STOPWORDS.values().containsAll(stopwords.languages())
                && (!stopwords.shortForm() || stopwords.languages().size() == 1)),
        path + ".stopwords",
        "unknown language");
    var stemmer = schema.text().stemmer();
    check(
        stemmer == null
            || "none".equals(stemmer.type())
            || ("snowball".equals(stemmer.type())
                && stemmer.language() != null
                && TextIndexLanguages.SNOWBALL.containsValue(stemmer.language())),
        path + ".stemmer",
        "unknown stemmer or language");
  }
}
