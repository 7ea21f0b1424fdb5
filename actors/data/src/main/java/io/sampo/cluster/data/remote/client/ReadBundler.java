package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.BundleCodec;
import io.sampo.storage.shard.ReadRound;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends the reads that a {@link ReadRound} has for one peer in one message. Each read keeps its own
 * response, which may be an error; only a failure of the connection fails them all. The responses
 * arrive together. Thread-safe.
 */
final class ReadBundler {
  /** The peer decodes a bundle on a network thread. */
  static final int MAX_REQUEST_BYTES = 256 << 10;

  /** The peer holds the responses of a bundle until the last is ready, without a reservation. */
  static final long MAX_RESPONSE_BYTES = 8 << 20;

  private final Network network;

  /** Sends one message to a member, and returns its response. */
  interface Network {
    CompletionStage<byte[]> ask(long member, byte[] message, Duration timeout);
  }

  /** The key in a round. It names the bundler, because a process may run several nodes. */
  private record Destination(ReadBundler from, long member) {}

  private record Read(
      byte[] request,
      long maxResponseBytes,
      Duration timeout,
      CompletableFuture<byte[]> response) {}

  ReadBundler(Network network) {
    this.network = network;
  }

  /** Sends an encoded read when the current round ends. The member must know bundles. */
  CompletionStage<byte[]> ask(
      long member, byte[] request, long maxResponseBytes, Duration timeout) {
    if (request.length > MAX_REQUEST_BYTES || maxResponseBytes > MAX_RESPONSE_BYTES) {
      return network.ask(member, request, timeout);
    }
    var read = new Read(request, maxResponseBytes, timeout, new CompletableFuture<>());
    ReadRound.submit(new Destination(this, member), read, reads -> split(member, reads));
    return read.response();
  }

  private void split(long member, List<Read> reads) {
    int first = 0;
    long requestBytes = 0;
    long responseBytes = 0;
    for (int i = 0; i < reads.size(); i++) {
      var read = reads.get(i);
      if (i - first == BundleCodec.MAX_PARTS
          || requestBytes + read.request().length > MAX_REQUEST_BYTES
          || responseBytes + read.maxResponseBytes() > MAX_RESPONSE_BYTES) {
        send(member, reads.subList(first, i));
        first = i;
        requestBytes = 0;
        responseBytes = 0;
      }
      requestBytes += read.request().length;
      responseBytes += read.maxResponseBytes();
    }
    send(member, reads.subList(first, reads.size()));
  }

  private void send(long member, List<Read> reads) {
    var _ =
        CompletableFuture.completedFuture(reads)
            .thenCompose(_ -> exchange(member, reads))
            .whenComplete((responses, failure) -> {
              for (int i = 0; i < reads.size(); i++) {
                if (failure == null) {
                  reads.get(i).response().complete(responses.get(i));
                } else {
                  reads.get(i).response().completeExceptionally(failure);
                }
              }
            });
  }

  private CompletionStage<List<byte[]>> exchange(long member, List<Read> reads) {
    var timeout = reads.stream().map(Read::timeout).max(Comparator.naturalOrder()).orElseThrow();
    if (reads.size() == 1) {
      return network.ask(member, reads.getFirst().request(), timeout).thenApply(List::of);
    }
    var bundle = BundleCodec.write(reads.stream().map(Read::request).toList());
    return network
        .ask(member, bundle, timeout)
        .thenApply(message -> {
          var responses = BundleCodec.read(message);
          if (responses.size() != reads.size()) {
            throw new IllegalArgumentException("a bundle lacks responses");
          }
          return responses;
        });
  }
}
