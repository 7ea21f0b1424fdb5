package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.FileChunkRequest;
import io.sampo.cluster.data.transfer.ReplicaCheckpointStore;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves chunks of this peer's point-in-time replica copies to other peers. */
public final class FileServer {
  private FileServer() {}

  /** Starts serving; files are read on {@code executor}. */
  public static void start(PeerNetwork network, ReplicaCheckpointStore frozen, Executor executor) {
    network.onFileRequest(
        PeerRpcService.FILE,
        body ->
            CompletableFuture.supplyAsync(
                () -> {
                  var request = FileChunkRequest.decode(body);
                  return frozen.read(request.transfer(), request.chunk());
                },
                executor));
  }
}
