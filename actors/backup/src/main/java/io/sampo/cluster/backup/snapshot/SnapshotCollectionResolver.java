package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;

/** Looks up a snapshot request's collection and shard, and fails if they do not exist. */
public final class SnapshotCollectionResolver {
  private SnapshotCollectionResolver() {}

  public static void require(CollectionEntry entry, ShardId shard) {
    if (!entry.shards().containsKey(shard.value())) {
      throw RejectedException.notFound("shard " + shard + " not found");
    }
  }

  /** Returns the scope with any alias resolved to the collection name. */
  public static SnapshotScope known(CatalogState state, SnapshotScope scope) {
    return switch (scope) {
      case SnapshotScope.OfCollection(var name) ->
          new SnapshotScope.OfCollection(state.require(name).name());
      case SnapshotScope.OfShard(var name, var shard) -> {
        var entry = state.require(name);
        require(entry, shard);
        yield new SnapshotScope.OfShard(entry.name(), shard);
      }
      case SnapshotScope.OfNode all -> all;
    };
  }
}
