package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Client for the replica files of other peers. Thread-safe and non-blocking. */
public interface ReplicaFileClient {
  /**
   * Pins a point-in-time copy of a remote replica's files until the transfer ends, replacing any
   * earlier copy for that transfer.
   *
   * @return the manifest of the pinned files
   */
  CompletionStage<byte[]> freeze(PeerId peer, ReplicaId replica, long transfer, Duration limit);

  /** Lets {@code peer} delete the point-in-time copy of files that it pinned for this transfer. */
  CompletionStage<Void> release(PeerId peer, ReplicaId replica, long transfer, Duration limit);

  /** Returns the progress of the file copy to the replica on {@code peer}, if one is running. */
  CompletionStage<Optional<FileTransferProgress>> progress(
      PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Reads a chunk of a file that is pinned for a transfer. Returns an empty buffer if the file is
   * no longer pinned.
   *
   * @param place the destination buffer, which may still be written to after a failure
   */
  CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit);
}
