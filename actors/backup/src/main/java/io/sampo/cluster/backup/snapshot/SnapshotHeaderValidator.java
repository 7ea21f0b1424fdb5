package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Kind;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/** Validates the header of a snapshot or backup, independently of the restore target. */
public final class SnapshotHeaderValidator {
  /** The most shards that a restored shard key may have, the same as for a new key. */
  private static final int MAX_SHARDS_PER_KEY = 10_000;

  private final ValidationErrors violations = new ValidationErrors();
  private final SnapshotConfigValidator rules = new SnapshotConfigValidator(violations);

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
    rules.present("kind", header.kind());
    var names = new HashSet<String>();
    if (rules.present("collections", header.collections())) {
      rules.check(
          header.kind() == Kind.NODE || header.collections().size() == 1,
          "collections",
          "must be exactly one");
      for (var content : header.collections()) {
        if (rules.present("collection", content) && rules.present("name", content.name())) {
          rules.check(names.add(content.name()), content.name(), "is listed twice");
        }
      }
    }
    if (rules.present("aliases", header.aliases())) {
      rules.check(
          header.kind() == Kind.NODE || header.aliases().isEmpty(),
          "aliases",
          "belong to full snapshots only");
      rules.check(
          names.containsAll(header.aliases().values()),
          "aliases",
          "must refer to collections of the snapshot");
    }
  }

  private void content(Content content) {
    if (rules.present("config", content.config())) {
      rules.config(content.config());
    }
    if (rules.present("indexes", content.indexes())) {
      content.indexes().forEach(rules::index);
    }
    rules.present("keys", content.keys());
    rules.present("shards", content.shards());
    content.keyProperties().forEach(this::keyProperties);
    if (violations.isEmpty()) {
      shards(content);
    }
  }

  private void keyProperties(ShardKeyProperties key) {
    if (rules.present("keyProperties", key) && rules.present("keyProperties.key", key.key())) {
      var path = "keyProperties." + key.key().shown();
      violations.between(path + ".shards", (long) key.shards(), 1, MAX_SHARDS_PER_KEY);
      rules.check(key.replicas() == null || key.replicas() > 0, path, "has no replicas");
    }
  }

  private void shards(Content content) {
    var params = content.config().params();
    boolean keyed = params.shardingMethod() == ShardingMethod.CUSTOM;
    rules.check(
        keyed || (content.keys().isEmpty() && content.keyProperties().isEmpty()),
        "keys",
        "need custom sharding");
    rules.check(
        keyed || content.shardCount() == params.shardNumber(),
        "shard_number",
        "differs from the number of shards");
    var shardsOfKeys = shardsOfKeys(content);
    var seen = new HashSet<Integer>();
    for (Integer shard : content.shards()) {
      rules.check(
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
      if (rules.present("keys", key) && rules.present("keys.key", key.key())) {
        var path = "keys." + key.key().shown();
        rules.check(keys.add(key.key()), path, "is listed twice");
        violations.between(path + ".shards", (long) key.shards().size(), 1, MAX_SHARDS_PER_KEY);
        rules.check(
            key.shards().stream().allMatch(n -> Objects.nonNull(n) && n >= 0 && shards.add(n)),
            path,
            "has an invalid shard number");
      }
    }
    return shards;
  }
}
