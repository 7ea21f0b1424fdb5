package io.sampo.cluster.backup.snapshot;

import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A point-in-time copy of a local or remote replica's files. The files are kept until this object
 * is closed. Methods block.
 */
public sealed interface PinnedReplicaFiles extends AutoCloseable {
  /** Returns the shard manifest, which lists the pinned files. */
  byte[] manifest();

  /** Returns the peer that has the files. */
  PeerId peer();

  /**
   * Copies one pinned file to a new local file, and verifies it.
   *
   * @param mayLink true if the result may be a hard link to the replica's file
   * @throws DamagedReplicaException if the file is damaged
   */
  void fetch(ShardSnapshotFileEntry file, Path to, boolean mayLink);

  /** Returns the files on this peer. Those of another peer are downloaded to a new folder. */
  FrozenReplica local(Path folder);

  @Override
  void close();

  /** A point-in-time copy of a replica's files on this peer. */
  record Local(PeerId peer, FrozenReplica files) implements PinnedReplicaFiles {
    @Override
    public byte[] manifest() {
      return files.manifest();
    }

    @Override
    public void fetch(ShardSnapshotFileEntry file, Path to, boolean mayLink) {
      if (mayLink) {
        files.link(file, to);
      } else {
        files.copy(file, to);
      }
    }

    @Override
    public FrozenReplica local(Path folder) {
      return files;
    }

    @Override
    public void close() {
      LocalDisk.INSTANCE.delete(files.folder());
    }
  }

  /** A point-in-time copy of a replica's files on another peer, under the id {@code hold}. */
  record Remote(
      RemoteFileDownloader files, PeerId peer, ReplicaId replica, long hold, byte[] manifest)
      implements PinnedReplicaFiles {
    @Override
    public void fetch(ShardSnapshotFileEntry file, Path to, boolean mayLink) {
      try {
        files.fetch(peer, hold, file, to);
      } catch (RuntimeException e) {
        var damage = DamagedReplicaException.descriptionIn(e).orElseThrow(() -> e);
        throw new DamagedReplicaException(replica, "on peer " + peer + ", " + damage, false);
      }
    }

    @Override
    public FrozenReplica local(Path folder) {
      for (var file : ShardSnapshotFileEntry.of(manifest)) {
        var to = folder.resolve(file.path());
        LocalDisk.INSTANCE.createFolder(to.resolveSibling(""));
        DiskBudget.meterBulk(to).accept(file.extent().lengthBytes());
        fetch(file, to, true);
      }
      LocalDisk.INSTANCE.replaceWithoutSync(
          folder.resolve(ShardSnapshotFileEntry.MANIFEST), manifest);
      return new FrozenReplica(replica, Optional.empty(), folder);
    }

    @Override
    public void close() {
      files.release(peer, replica, hold);
    }
  }
}
