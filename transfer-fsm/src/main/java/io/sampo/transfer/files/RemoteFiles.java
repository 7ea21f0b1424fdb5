package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ReceivedFile;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.segment.IncomingShard.Piece;
import io.sampo.storage.segment.ShardFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Whole files of other peers' replicas, at the rate of transfers. Any thread. */
public record RemoteFiles(FileClient line, Throttle throttle) {

  private static final Duration LONGEST_FREEZE = Duration.ofSeconds(30);

  /**
   * Has a replica's files stay as they are until {@link #release}.
   *
   * @param hold a number of its own, from {@code FrozenReplicas.FIRST_HOLD} on
   * @return their manifest
   */
  public CompletionStage<byte[]> freeze(PeerId peer, ReplicaId replica, long hold) {
    return line.freeze(peer, replica, hold, LONGEST_FREEZE);
  }

  /** Lets them go; a peer that does not hear it does so when nobody has asked for a while. */
  public void release(PeerId peer, ReplicaId replica, long hold) {
    line.release(peer, replica, hold, LONGEST_FREEZE);
  }

  /** Writes one of them to a new file, and compares it with its checksums. Blocks. */
  public void fetch(PeerId from, long hold, ShardFile file, Path to) {
    long length = file.extent().lengthBytes();
    if (length == 0) {
      LocalDisk.INSTANCE.create(to).close();
      return;
    }
    var window = new PieceWindow(this, from, hold);
    var pieces = Piece.of(file.path(), 0, length).iterator();
    try (var received = ReceivedFile.open(LocalDisk.INSTANCE, to, file.extent())) {
      while (received.lengthBytes() < length) {
        window.fill(pieces);
        if (!window.take((_, content) -> received.append(content))) {
          throw new RefusedException(
              new Refusal.ShardUnavailable("peer " + from + " has begun anew"));
        }
      }
    }
  }
}
