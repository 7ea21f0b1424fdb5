package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.data.remote.codec.ReplicationBatchResults;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Batch;
import io.sampo.cluster.data.stats.RemoteCallMetricsRecorder;
import io.sampo.cluster.wire.InterimAndFinalResponse;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRequestException;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Sends replicated operations over the peer network; {@code executor} encodes large batches. */
record NetworkReplicationTransport(
    PeerNetwork network,
    ClusterStateHolder metadata,
    Executor executor,
    RemoteCallMetricsRecorder calls)
    implements ReplicationTransport {
  /** Batches up to this size are encoded on the sending thread. */
  private static final int MAX_INLINE_BYTES = 256 << 10;

  @Override
  public Function<PeerId, ReplicationBatchResults> send(Batch batch, Duration limit) {
    // Encoding a small batch is cheaper than waking another thread.
    boolean here = ReplicationCodec.estimateBytes(batch.operations()) <= MAX_INLINE_BYTES;
    var body =
        CompletableFuture.supplyAsync(
            () -> ReplicationCodec.write(batch), here ? Runnable::run : executor);
    return peer -> {
      var running = calls.update(peer, batch.replica());
      var asked = body.thenApply(bytes -> ask(peer, bytes, batch.await(), limit));
      var logged =
          asked.thenCompose(InterimAndFinalResponse::first).thenApply(ReplicationCodec::results);
      var _ =
          logged.whenComplete((all, failure) ->
              running.end(
                  failure == null && all.stream().allMatch(result -> result.refusal().isEmpty())));
      return new ReplicationBatchResults(
          logged,
          asked.thenCompose(InterimAndFinalResponse::last).thenApply(ReplicationCodec::results));
    };
  }

  private InterimAndFinalResponse ask(PeerId peer, byte[] body, boolean await, Duration limit) {
    return metadata
        .state()
        .peers()
        .of(peer)
        .map(at -> network.askTwoPhase(at.member(), PeerRpcService.COPY, body, await, limit))
        .orElseGet(() -> {
          CompletionStage<byte[]> lost =
              CompletableFuture.failedFuture(
                  PeerRequestException.notSent("no address found for peer " + peer));
          return new InterimAndFinalResponse(lost, lost);
        });
  }
}
