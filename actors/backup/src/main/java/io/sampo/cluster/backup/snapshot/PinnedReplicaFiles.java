package io.sampo.cluster.backup.snapshot;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.nio.file.Path;

/**
 * A point-in-time copy of a local or remote replica's files. The files are kept until this object
 * is closed. Methods block.
 */
public sealed interface PinnedReplicaFiles extends AutoCloseable {
  /** Returns the shard manifest, which lists the pinned files. */
  byte[] manifest();

  /** Copies one pinned file to a new local file. */
  void fetch(ShardSnapshotFileEntry file, Path to);

  @Override
  void close();

  /** A point-in-time copy of a replica's files on this peer. */
  record Local(ShardSnapshotFiles files) implements PinnedReplicaFiles {
    @Override
    public byte[] manifest() {
      return LocalDisk.INSTANCE.read(files.manifest());
    }

    @Override
    public void fetch(ShardSnapshotFileEntry file, Path to) {
      file.place(files.folder().resolve(file.path()), to);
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
    public void fetch(ShardSnapshotFileEntry file, Path to) {
      files.fetch(peer, hold, file, to);
    }

    @Override
    public void close() {
      files.release(peer, replica, hold);
    }
  }
}
