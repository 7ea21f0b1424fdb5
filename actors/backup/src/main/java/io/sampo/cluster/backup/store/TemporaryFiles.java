package io.sampo.cluster.backup.store;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The unfinished or unverified files of snapshots and backups. Their names begin with the peer id,
 * because peers may share the folder.
 */
public record TemporaryFiles(Path root, PeerId self, Supplier<UUID> ids) {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Deletes everything except the files of the other {@code members}. */
  public void deleteLeftovers(List<PeerId> members) {
    for (var name : DISK.exists(root) ? DISK.list(root) : List.<String>of()) {
      if (members.stream().noneMatch(peer -> !peer.equals(self) && name.startsWith(peer + "_"))) {
        DISK.delete(root.resolve(name));
      }
    }
  }

  /** Creates and returns the folder. */
  public Path folder() {
    DISK.createFolder(root);
    return root;
  }

  /** Returns an unused path. */
  public Path next() {
    return of(ids.get());
  }

  /** Returns this peer's path for an operation. */
  public Path of(UUID operation) {
    return folder().resolve(self + "_" + operation);
  }
}
