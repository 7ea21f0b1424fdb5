package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardDownload.Chunk;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Client for the replica files of other peers. Thread-safe and non-blocking. */
public interface FileClient {
  /**
   * Freezes the files of a remote replica until the transfer ends, and releases those that an
   * earlier call froze for it.
   *
   * @return the manifest of the frozen files
   */
  CompletionStage<byte[]> freeze(PeerId peer, ReplicaId replica, long transfer, Duration limit);

  /**
   * Releases frozen files before their transfer ends, or files that were frozen without a transfer.
   */
  CompletionStage<Void> release(PeerId peer, ReplicaId replica, long transfer, Duration limit);

  /**
   * Returns the progress of the file copy to the replica on {@code peer}, or empty if none is
   * running.
   */
  CompletionStage<Optional<FileProgress>> progress(PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Reads a chunk of a frozen file. The result is empty if the source has released the files.
   *
   * @param place the destination buffer, which may still be written to after a failure
   */
  CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit);
}
