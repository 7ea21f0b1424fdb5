package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ImageSource;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ResumableDownload;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Downloads files from other peers' replicas, within the transfer rate limit. Thread-safe. */
public record RemoteFileDownloader(ReplicaFileClient line, TransferRateLimiter throttle) {

  private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Pins a point-in-time copy of a remote replica's files until {@link #release} is called.
   *
   * @param hold a unique id for the copy, at least {@code
   *     ReplicaFileSnapshotStore.FIRST_NON_TRANSFER_ID}
   * @return the manifest of the pinned files
   */
  public CompletionStage<byte[]> freeze(PeerId peer, ReplicaId replica, long hold) {
    return line.freeze(peer, replica, hold, FREEZE_TIMEOUT);
  }

  /** Unpins the remote files with id {@code hold}. If the request is lost, they expire anyway. */
  public void release(PeerId peer, ReplicaId replica, long hold) {
    line.release(peer, replica, hold, FREEZE_TIMEOUT);
  }

  /** Downloads one of the files pinned under id {@code hold} and verifies its checksums. Blocks. */
  public void fetch(PeerId from, long hold, ShardSnapshotFileEntry file, Path to) {
    try (var download = ResumableDownload.open(LocalDisk.INSTANCE, to, file.extent())) {
      download.append(ByteBuffer.allocate(0)); // completes an empty file
      new PeerImageSource(line, throttle, from, hold, () -> {}, () -> false)
          .read(
              List.of(new ImageSource.Remainder(file, download.lengthBytes())),
              (_, content) -> download.append(content));
    } catch (RuntimeException e) {
      ResumableDownload.discard(LocalDisk.INSTANCE, to);
      throw e;
    }
  }
}
