package io.sampo.cluster.remote;

import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.remote.CopyCodec.Batch;
import io.sampo.cluster.wire.PeerFailure;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.Service;
import io.sampo.cluster.wire.Steps;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Sends batches of replicated operations over the peer network.
 *
 * @param executor encodes large batches
 */
record NetworkCopies(PeerNetwork network, Metadata metadata, Executor executor)
    implements PeerCopies {
  /** Batches up to this size are encoded on the sending thread. */
  private static final int MOST_BYTES_HERE = 256 << 10;

  @Override
  public Function<PeerId, BatchResults> send(Batch batch, Duration limit) {
    // Encoding a small batch is cheaper than waking another thread.
    boolean here = CopyCodec.estimateBytes(batch.operations()) <= MOST_BYTES_HERE;
    var body =
        CompletableFuture.supplyAsync(
            () -> CopyCodec.write(batch), here ? Runnable::run : executor);
    return peer -> {
      var asked = body.thenApply(bytes -> ask(peer, bytes, batch.await(), limit));
      return new BatchResults(
          asked.thenCompose(Steps::first).thenApply(CopyCodec::results),
          asked.thenCompose(Steps::last).thenApply(CopyCodec::results));
    };
  }

  private Steps ask(PeerId peer, byte[] body, boolean await, Duration limit) {
    return metadata
        .state()
        .peers()
        .of(peer)
        .map(at -> network.askInSteps(network.at(at.uri()), Service.COPY, body, await, limit))
        .orElseGet(
            () -> {
              CompletionStage<byte[]> lost =
                  CompletableFuture.failedFuture(
                      new PeerFailure("no address found for peer " + peer));
              return new Steps(lost, lost);
            });
  }
}
