package io.sampo.cluster.operations.snapshot.restore;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.operations.incarnation.ShardIncarnations;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalReplicaFileStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Replaces the files of a local replica that is the only one of its shard. Any other replica would
 * keep its points, and merge them back.
 */
public record SoleReplicaFiles(
    PeerId self, Catalog catalog, LocalReplicaFileStore files, ShardIncarnations incarnations) {
  /**
   * Returns false, with nothing changed, if there is another replica or the copy is too old to
   * install. Blocks.
   */
  public boolean replace(ReplicaId id, Path copy) {
    if (!isSole(id) || !ShardSnapshotInstaller.isComplete(copy)) {
      return false;
    }
    long incarnation = incarnations.beginRestore(id);
    try {
      files.adopt(id, copy, () -> isSole(id)).toCompletableFuture().join();
    } catch (CompletionException e) {
      if (isSole(id)) {
        throw e;
      }
      return false;
    }
    incarnations.filesReplaced(id, incarnation);
    return true;
  }

  private boolean isSole(ReplicaId id) {
    return catalog
        .state()
        .collection(id.collection())
        .filter(entry -> entry.resharding() == null)
        .map(entry -> entry.shards().get(id.shard().value()))
        .equals(Optional.of(Map.of(self.value(), ReplicaState.ACTIVE)));
  }
}
