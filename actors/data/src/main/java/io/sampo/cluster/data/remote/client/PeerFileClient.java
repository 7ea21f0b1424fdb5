package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.FileChunkRequest;
import io.sampo.cluster.data.remote.codec.TransferRequest;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.files.ReplicaFileClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Downloads the files of replicas on other peers. */
public record PeerFileClient(PeerShardRequestClient peers) implements ReplicaFileClient {

  @Override
  public CompletionStage<byte[]> freeze(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return peers.ask(peer, replica, new TransferRequest.Freeze(transfer), "Transfer", limit);
  }

  @Override
  public CompletionStage<Void> release(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return peers.ask(peer, replica, new TransferRequest.Release(transfer), "Backup", limit);
  }

  @Override
  public CompletionStage<Optional<FileTransferProgress>> progress(
      PeerId peer, ReplicaId replica, Duration limit) {
    return peers.ask(peer, replica, new TransferRequest.GetProgress(), "Info", limit);
  }

  @Override
  public CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit) {
    return peers.askInto(place, peer, new FileChunkRequest(transfer, chunk).encode(), limit);
  }
}
