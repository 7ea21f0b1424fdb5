package io.sampo.cluster.api.backup;

import io.sampo.storage.model.ShardId;
import java.util.Optional;

/** A snapshot's scope: a shard, a collection or the node. Collection names may be aliases. */
public sealed interface SnapshotScope {
  /** Returns the collection name or alias, or empty for a full snapshot. */
  default Optional<String> named() {
    return switch (this) {
      case OfCollection(var collection) -> Optional.of(collection);
      case OfShard(var collection, _) -> Optional.of(collection);
      case OfNode() -> Optional.empty();
    };
  }

  /** All local replicas of a collection. */
  record OfCollection(String collection) implements SnapshotScope {}

  /** This peer's replica of one shard. */
  record OfShard(String collection, ShardId shard) implements SnapshotScope {}

  /** A full snapshot of this node, with all collections and aliases. */
  record OfNode() implements SnapshotScope {}
}
