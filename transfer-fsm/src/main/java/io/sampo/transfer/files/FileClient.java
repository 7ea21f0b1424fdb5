package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.segment.IncomingShard.Piece;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The way to the files of replicas on other peers. Any thread; does not block. */
public interface FileClient {
  /**
   * Has a replica's files stay as they are now for as long as the transfer goes on; those of an
   * earlier question are let go.
   *
   * @return their manifest
   */
  CompletionStage<byte[]> freeze(PeerId peer, ReplicaId replica, long transfer, Duration limit);

  /** Lets frozen files go before their transfer is over, or where there is none. */
  CompletionStage<Void> release(PeerId peer, ReplicaId replica, long transfer, Duration limit);

  /** How far the replica of that peer has come; empty where it takes over no files. */
  CompletionStage<Optional<FileProgress>> progress(PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Content of frozen files; empty where they are not kept any more.
   *
   * @param place for it; after a failure it may still be written to
   */
  CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Piece piece, ByteBuffer place, Duration limit);
}
