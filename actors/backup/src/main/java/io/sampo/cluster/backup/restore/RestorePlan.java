package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.backup.snapshot.SnapshotCollectionResolver;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Kind;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Describes how one collection in a snapshot is restored: into which collection, and which shards.
 *
 * @param collection the target collection
 * @param place the collection's position in the snapshot header
 * @param shards the shards to restore, by their ids in the snapshot
 */
public record RestorePlan(String collection, Content content, int place, List<Integer> shards) {
  /** The most shards that a restored collection may have, the same as for a new collection. */
  private static final int MAX_SHARDS = 1024;

  /**
   * Returns true if the target has the source's name. Only then do the source's idempotency keys
   * come back, so that a late retry of a restored write does not run again.
   */
  public boolean keepsKeys() {
    return collection.equals(content.name());
  }

  /** Plans the restore. Rejects a snapshot incompatible with existing collections or aliases. */
  public static List<RestorePlan> check(
      SnapshotScope scope, SnapshotHeader header, CatalogState state, boolean overwrites)
      throws BadSnapshotException {
    var all = scope instanceof SnapshotScope.OfNode;
    if (all != (header.kind() == Kind.NODE)) {
      throw new BadSnapshotException(
          all
              ? "it is no full snapshot"
              : "it is a full snapshot, which a server restores when it starts with"
                  + " --storage-snapshot");
    }
    if (header.kind() == Kind.PARTIAL && !(scope instanceof SnapshotScope.OfShard)) {
      throw new BadSnapshotException("it is a partial snapshot, for one shard");
    }
    var fits = new ArrayList<RestorePlan>();
    for (int place = 0; place < header.collections().size(); place++) {
      var content = header.collections().get(place);
      fits.add(
          switch (scope) {
            case SnapshotScope.OfCollection(var name) -> whole(name, content, place, state);
            case SnapshotScope.OfNode() -> whole(content.name(), content, place, state);
            case SnapshotScope.OfShard(var name, var shard) ->
                one(state.require(name), shard, content, place);
          });
    }
    var targets = new HashSet<String>();
    for (var fit : fits) {
      if (!targets.add(fit.collection())) {
        throw new BadSnapshotException(
            "two of its collections would be restored into `" + fit.collection() + "`");
      }
      if (!overwrites && state.resolve(fit.collection()).isPresent()) {
        throw new RejectedException(
            new Rejection.AlreadyExists(
                "Collection %s already exists. Use --force-snapshot to overwrite it."
                    .formatted(fit.collection())));
      }
    }
    for (var alias : header.aliases().entrySet()) {
      if (targets.contains(alias.getKey()) || state.collections().containsKey(alias.getKey())) {
        throw new BadSnapshotException(
            "its alias `" + alias.getKey() + "` is the name of a collection");
      }
      if (!targets.contains(alias.getValue())) {
        throw new BadSnapshotException(
            "its collection `" + alias.getValue() + "` is the name of an alias");
      }
    }
    return fits;
  }

  private static RestorePlan whole(String name, Content content, int place, CatalogState state) {
    var known = state.resolve(name);
    known.ifPresentOrElse(entry -> compare(entry, content), () -> requireCreatable(name, content));
    return new RestorePlan(
        known.map(CollectionEntry::name).orElse(name), content, place, content.shards());
  }

  /** Rejects an invalid collection name or a missing shard before the snapshot is read. */
  public static void checkTarget(SnapshotScope scope, CatalogState state) {
    if (scope instanceof SnapshotScope.OfCollection(var name) && state.resolve(name).isEmpty()) {
      var violations = new ValidationErrors();
      violations.newCollectionName("collection_name", name);
      enforce(violations);
    } else {
      SnapshotCollectionResolver.known(state, scope);
    }
  }

  /** Rejects the name of a copy if it is invalid or taken. */
  public static void requireNew(String name, CatalogState state) {
    if (state.resolve(name).isPresent()) {
      throw new RejectedException(
          new Rejection.AlreadyExists(
              "Collection `%s` already exists. The restored copy needs a new name"
                  .formatted(name)));
    }
    checkTarget(new SnapshotScope.OfCollection(name), state);
  }

  private static void requireCreatable(String name, Content content) {
    var violations = new ValidationErrors();
    violations.newCollectionName("collection_name", name);
    if (content.config().params().shardingMethod() != ShardingMethod.CUSTOM) {
      violations.atMost("shard_number", Integer.toUnsignedLong(content.shardCount()), MAX_SHARDS);
    }
    enforce(violations);
  }

  private static void enforce(ValidationErrors violations) {
    if (!violations.isEmpty()) {
      throw RejectedException.badInput(violations.toString());
    }
  }

  private static RestorePlan one(CollectionEntry entry, ShardId shard, Content content, int place)
      throws BadSnapshotException {
    SnapshotCollectionResolver.require(entry, shard);
    compare(entry, content);
    if (!content.shards().contains(shard.value())) {
      throw new BadSnapshotException("it does not hold shard " + shard);
    }
    return new RestorePlan(entry.name(), content, place, List.of(shard.value()));
  }

  /** Rejects a snapshot whose vectors or sharding do not fit the collection. */
  static void compare(CollectionEntry entry, Content content) {
    if (entry.resharding() != null) {
      throw new RejectedException(RestoreRules.resharding(entry));
    }
    var unfit = unfitVectors(entry, content);
    if (!unfit.isEmpty()) {
      throw incompatible("its vectors differ: " + String.join(", ", unfit));
    }
    if (entry.config().params().shardingMethod() != content.config().params().shardingMethod()
        || (!entry.isKeyed() && entry.shards().size() != content.shardCount())) {
      throw incompatible(
          "it has %d shards, and the collection has %d"
              .formatted(content.shardCount(), entry.shards().size()));
    }
    for (var key : content.keys()) {
      if (entry.key(key.key()).stream()
          .anyMatch(known -> known.shards().size() != key.shards().size())) {
        throw incompatible("the shard key " + key.key().shown() + " has another number of shards");
      }
    }
  }

  /**
   * Vectors of the same name must have the same shape. Only the collection's own snapshots may have
   * other names, since vectors are added and deleted. Any other is probably the wrong file.
   */
  private static List<String> unfitVectors(CollectionEntry entry, Content content) {
    var own = VectorShape.of(entry.config().params());
    var restored = VectorShape.of(content.config().params());
    var created = entry.config().params().createdMicros();
    boolean isOwn =
        Objects.equals(created, content.config().params().createdMicros())
            && (created != null || entry.name().equals(content.name()));
    return Stream.concat(own.keySet().stream(), restored.keySet().stream())
        .distinct()
        .filter(name -> {
          var one = own.get(name);
          var other = restored.get(name);
          return (one == null || other == null)
              ? !isOwn
              : !withDatatype(one).equals(withDatatype(other));
        })
        .map(name -> name.isEmpty() ? "the unnamed one" : "`" + name + "`")
        .toList();
  }

  private static VectorShape withDatatype(VectorShape shape) {
    return shape instanceof VectorShape.Dense(var size, var distance, var multivector, var datatype)
            && datatype == null
        ? new VectorShape.Dense(size, distance, multivector, Datatype.FLOAT32)
        : shape;
  }

  static RejectedException incompatible(String reason) {
    return RejectedException.badInput(
        "Snapshot is not compatible with existing collection: " + reason);
  }

  /**
   * Returns the shard's key if its points must be redistributed on restore. That is so for a key
   * with several shards whose ids in the snapshot differ from those in the collection, because the
   * hash ring depends on the shard ids.
   */
  Optional<ShardKeyEntry> renumberedKey(CollectionEntry entry, int shard) {
    return content.keys().stream()
        .filter(key -> key.shards().size() > 1 && key.shards().contains(shard))
        .filter(key -> !existing(entry, key).shards().equals(key.shards()))
        .findFirst();
  }

  /**
   * Returns the shards of the collection that are restored, without those of missing keys. The
   * points of one shard of a {@linkplain #renumberedKey renumbered key} go to all of that key's.
   */
  List<ShardId> targets(CollectionEntry entry) {
    var restored = Set.copyOf(shards);
    if (!entry.isKeyed()) {
      return shards.stream().map(ShardId::new).toList();
    }
    var targets = new ArrayList<ShardId>();
    for (var key : content.keys()) {
      var ids = entry.key(key.key()).map(ShardKeyEntry::shardIds).orElse(List.of());
      if (ids.equals(key.shardIds())) {
        ids.stream().filter(id -> restored.contains(id.value())).forEach(targets::add);
      } else if (key.shards().stream().anyMatch(restored::contains)) {
        targets.addAll(ids);
      }
    }
    return targets;
  }

  /** Returns the shards of the collection that get the points of one shard of the source. */
  List<ShardId> targets(CollectionEntry entry, int shard) {
    return renumberedKey(entry, shard)
        .map(key -> existing(entry, key).shardIds())
        .orElseGet(() -> List.of(target(entry, content, shard)));
  }

  /** Returns the shards that still wait for a snapshot once this plan's have been copied. */
  List<Integer> missing(CollectionEntry entry, RestoreEntry restore) {
    var missing = new TreeSet<>(restore.missing());
    if (restore.created() && !entry.isKeyed()) {
      missing.addAll(entry.shards().keySet());
    }
    for (var key : content.keys()) {
      entry
          .key(key.key())
          .filter(own -> restore.created() || restore.fills(own))
          .ifPresent(own -> missing.addAll(own.shards()));
    }
    if (!missing.isEmpty()) {
      shards.forEach(shard -> missing.remove(target(entry, content, shard).value()));
    }
    return List.copyOf(missing);
  }

  private static ShardKeyEntry existing(CollectionEntry entry, ShardKeyEntry key) {
    return entry
        .key(key.key())
        .orElseThrow(() ->
            RejectedException.notFound(
                "Shard key %s was deleted during its restore".formatted(key.key().shown())));
  }

  /** Returns the target shard for a snapshot shard. With custom sharding the ids may differ. */
  static ShardId target(CollectionEntry entry, Content content, int shard) {
    for (var key : content.keys()) {
      int place = key.shards().indexOf(shard);
      if (place >= 0) {
        return existing(entry, key).shardIds().get(place);
      }
    }
    return new ShardId(shard);
  }
}
