package io.sampo.cluster.snapshot;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.segment.ShardFile;
import io.sampo.storage.shard.FrozenFiles;
import io.sampo.transfer.files.RemoteFiles;
import java.nio.file.Path;

/** A replica of whatever peer, whose files stay as they are until this is closed. Blocks. */
sealed interface HeldReplica extends AutoCloseable {
  /** Tells what the files are. */
  byte[] manifest();

  /** Writes one of them to a new file. */
  void fetch(ShardFile file, Path to);

  @Override
  void close();

  /** Of this peer. */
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

  /** Of another one. */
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
