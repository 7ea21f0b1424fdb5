package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.FileChunkRequest;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Serves file chunks to peers that are downloading a point-in-time copy of a local replica. */
public final class ReplicaFileServer {
  private ReplicaFileServer() {}

  /** Starts serving; files are read on {@code executor}. */
  public static void start(
      PeerNetwork network, ReplicaFileSnapshotStore frozen, Executor executor) {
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
