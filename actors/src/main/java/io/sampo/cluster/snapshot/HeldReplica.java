package io.sampo.cluster.snapshot;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.segment.ShardFile;
import io.sampo.storage.shard.FrozenFiles;
import io.sampo.transfer.files.RemoteFiles;
import java.nio.file.Path;

/**
 * A local or remote replica whose files are pinned at a point in time until it is closed. Methods
 * block.
 */
sealed interface HeldReplica extends AutoCloseable {
  /** Returns the shard manifest, which lists the pinned files. */
  byte[] manifest();

  /** Copies one pinned file to a new local file. */
  void fetch(ShardFile file, Path to);

  @Override
  void close();

  /** A pinned replica on this peer. */
  record Here(FrozenFiles files) implements HeldReplica {
    @Override
    public byte[] manifest() {
      return LocalDisk.INSTANCE.read(files.manifest());
    }

    @Override
    public void fetch(ShardFile file, Path to) {
      file.place(files.folder().resolve(file.path()), to);
    }

    @Override
    public void close() {
      LocalDisk.INSTANCE.delete(files.folder());
    }
  }

  /** A pinned replica on another peer. */
  record Elsewhere(RemoteFiles files, PeerId peer, ReplicaId replica, long hold, byte[] manifest)
      implements HeldReplica {
    @Override
    public void fetch(ShardFile file, Path to) {
      files.fetch(peer, hold, file, to);
    }

    @Override
    public void close() {
      files.release(peer, replica, hold);
    }
  }
}
