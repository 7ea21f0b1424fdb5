package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.schema.VectorVersions;
import io.sampo.storage.segment.ManifestCodec;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/**
 * Replaces the files of a local replica that is the only one of its shard in sync. Any other
 * replica would keep its points, and merge them back.
 */
public record SoleReplicaFiles(BackupContext context) {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /**
   * Returns false, with nothing changed, if the copy is too old to install, if there is another
   * replica, or if a restore has advanced since {@code catalogIndex}. Blocks.
   */
  public boolean replace(ReplicaId id, Path copy, boolean keepsKeys, long catalogIndex) {
    BooleanSupplier wanted = () -> mayReplace(id, catalogIndex);
    if (!wanted.getAsBoolean() || !ShardSnapshotInstaller.isComplete(copy)) {
      return false;
    }
    long incarnation = context.incarnations().beginRestore(id);
    try {
      install(id, copy, keepsKeys, true, wanted);
    } catch (CompletionException e) {
      if (wanted.getAsBoolean()) {
        throw e;
      }
      return false;
    }
    context.incarnations().filesReplaced(id, incarnation);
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
    var folder = context.files().frozen().resolve(context.ids().get().toString());
    try {
      var manifest = DISK.read(copy.resolve(ShardSnapshotFileEntry.MANIFEST));
      DISK.createFolder(folder);
      for (var file : ShardSnapshotFileEntry.of(manifest)) {
        DISK.createFolder(folder.resolve(file.path()).resolveSibling(""));
        file.place(copy.resolve(file.path()), folder.resolve(file.path()));
      }
      var versions =
          context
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
      DISK.replaceWithoutSync(
          target,
          ManifestCodec.encode(
              (takesVectors ? copied.withVersions(versions) : copied).withReplicaState(state)));
      Futures.join(context.files().adopt(id, folder, wanted));
    } finally {
      DISK.delete(folder);
    }
  }

  private boolean mayReplace(ReplicaId id, long catalogIndex) {
    var entry = context.state().collection(id.collection()).orElse(null);
    if (entry == null || entry.resharding() != null) {
      return false;
    }
    var restore = entry.restore();
    if (restore != null && restore.since() > catalogIndex) {
      return false;
    }
    return entry.stateAt(context.self(), id.shard()).equals(Optional.of(ReplicaState.ACTIVE))
        && ((restore != null && restore.installs(id.shard()))
            || entry.replicas(id.shard()).size() == 1);
  }
}
