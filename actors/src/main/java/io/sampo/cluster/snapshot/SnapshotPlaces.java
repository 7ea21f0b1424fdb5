package io.sampo.cluster.snapshot;

import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.ShardId;

/**
 * Looks up the collection and shard of a snapshot request in the catalog, and fails if they do not
 * exist.
 */
final class SnapshotPlaces {
  private SnapshotPlaces() {}

  static CollectionEntry entry(CatalogState state, String nameOrAlias) {
    return state
        .resolve(nameOrAlias)
        .orElseThrow(() -> new RefusedException(Refusal.NotFound.collection(nameOrAlias)));
  }

  /** Returns the entry, or rejects the request if the collection is being resharded. */
  static CollectionEntry settled(CollectionEntry entry) {
    if (entry.resharding() != null) {
      throw new RefusedException(
          new Refusal.Precondition(
              "the number of shards of collection %s changes just now; try again when that is over"
                  .formatted(entry.name())));
    }
    return entry;
  }

  static void require(CollectionEntry entry, ShardId shard) {
    if (!entry.shards().containsKey(shard.value())) {
      throw new RefusedException(new Refusal.NotFound("shard " + shard + " not found"));
    }
  }

  /** Returns the scope with any alias resolved to the collection name. */
  static SnapshotScope known(CatalogState state, SnapshotScope scope) {
    return switch (scope) {
      case SnapshotScope.OfCollection(var name) ->
          new SnapshotScope.OfCollection(entry(state, name).name());
      case SnapshotScope.OfShard(var name, var shard) -> {
        var entry = entry(state, name);
        require(entry, shard);
        yield new SnapshotScope.OfShard(entry.name(), shard);
      }
      case SnapshotScope.OfNode all -> all;
    };
  }
}
