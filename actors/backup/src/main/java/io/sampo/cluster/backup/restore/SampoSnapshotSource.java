package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * An extracted snapshot. Its files go only to a shard's sole replica, if that is on this peer.
 *
 * @param isValidated false after a restart, because a power failure may have torn the files
 */
record SampoSnapshotSource(
    BackupContext context, RestoreSource.Outline outline, Path root, boolean isValidated)
    implements RestoreSource {

  @Override
  public Optional<PeerId> stage(RestorePlan plan, int shard, List<PeerId> holders, boolean isSole) {
    return Optional.of(context.self()).filter(self -> isSole && holders.contains(self));
  }

  @Override
  public boolean install(
      RestorePlan plan, int shard, ReplicaId target, PeerId holder, long catalogIndex) {
    return new SoleReplicaFiles(context)
        .replace(target, folder(plan, shard), plan.keepsKeys(), catalogIndex);
  }

  @Override
  public void write(RestorePlan plan, int shard, RestoreTarget target) {
    target.writeFrom(plan, shard, source -> folder(plan, source));
  }

  private Path folder(RestorePlan plan, int shard) {
    if (!isValidated) {
      try (var reserved = context.memory().open(MemoryBudget.Use.REQUEST)) {
        new ExtractedShardsDirectory(root, reserved).validate(plan, shard);
      } catch (BadSnapshotException e) {
        throw StagedSnapshots.broken(e);
      }
    }
    return root.resolve(SnapshotHeader.folder(plan.place(), shard));
  }

  /** Does nothing, because {@link StagedSnapshots} owns the folder. */
  @Override
  public void close() {}
}
