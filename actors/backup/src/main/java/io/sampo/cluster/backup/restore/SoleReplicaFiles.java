package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.VectorVersions;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.transfer.files.LocalReplicaFileStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Replaces the files of a local replica that is the only one of its shard in sync. Any other
 * replica would keep its points, and merge them back.
 */
public record SoleReplicaFiles(
    PeerId self,
    Catalog catalog,
    LocalReplicaFileStore files,
    ShardIncarnations incarnations,
    Supplier<UUID> ids) {

  /**
   * Returns false, with nothing changed, if the copy is too old to install, if there is another
   * replica, or if a restore has advanced since {@code catalogIndex}. Blocks.
   */
  public boolean replace(ReplicaId id, Path copy, boolean keepsKeys, long catalogIndex) {
    BooleanSupplier wanted = () -> mayReplace(id, catalogIndex);
    if (!wanted.getAsBoolean() || !ShardSnapshotInstaller.isComplete(copy)) {
      return false;
    }
    long incarnation = incarnations.beginRestore(id);
    try {
      install(id, copy, keepsKeys, true, wanted);
    } catch (CompletionException e) {
      if (wanted.getAsBoolean()) {
        throw e;
      }
      return false;
    }
    incarnations.filesReplaced(id, incarnation);
    return true;
  }

  /**
   * Shares only sealed files with {@code copy}, because the replica appends to the others.
   *
   * @param takesVectors true if the copy's vectors become the collection's, even if those were
   *     created again since
   */
  void install(
      ReplicaId id, Path copy, boolean keepsKeys, boolean takesVectors, BooleanSupplier wanted) {
    var folder = files.frozen().resolve(ids.get().toString());
    try {
      var manifest = LocalDisk.INSTANCE.read(copy.resolve(ShardSnapshotFileEntry.MANIFEST));
      LocalDisk.INSTANCE.createFolder(folder);
      for (var file : ShardSnapshotFileEntry.of(manifest)) {
        LocalDisk.INSTANCE.createFolder(folder.resolve(file.path()).resolveSibling(""));
        file.place(copy.resolve(file.path()), folder.resolve(file.path()));
      }
      var versions =
          catalog
              .state()
              .collection(id.collection())
              .map(entry -> entry.config().versions())
              .orElse(VectorVersions.NONE);
      var target = folder.resolve(ShardSnapshotFileEntry.MANIFEST);
      var copied = ManifestCodec.decodeCopy(target, manifest);
      var state =
          keepsKeys
              ? copied.replicaState()
              : ReplicaStateCodec.withoutReceipts(copied.replicaState());
      LocalDisk.INSTANCE.replaceWithoutSync(
          target,
          ManifestCodec.encode(
              (takesVectors ? copied.withVersions(versions) : copied).withReplicaState(state)));
      Futures.join(files.adopt(id, folder, wanted));
    } finally {
      LocalDisk.INSTANCE.delete(folder);
    }
  }

  private boolean mayReplace(ReplicaId id, long catalogIndex) {
    var entry = catalog.state().collection(id.collection()).orElse(null);
    if (entry == null || entry.resharding() != null) {
      return false;
    }
    var restore = entry.restore();
    if (restore != null && restore.since() > catalogIndex) {
      return false;
    }
    return entry.stateAt(self, id.shard()).equals(Optional.of(ReplicaState.ACTIVE))
        && ((restore != null && restore.installs(id.shard()))
            || entry.replicas(id.shard()).size() == 1);
  }
}
