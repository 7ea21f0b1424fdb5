package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads a remote replica. Each read sees the current data, unless the sender holds a lease. */
record RemoteShardReader(Sender sender) implements ShardReader {
  /**
   * The minimum timeout sent with a remote read. If less time remains, this value is sent instead,
   * and the remote peer reports the timeout.
   */
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

  /** Sends a read request to the shard's peer. */
  interface Sender {
    CompletionStage<ShardResponse> ask(
        ReadRequest<?> request, String operation, Duration limit, RemoteReadLimits limits);
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    try {
      deadline.check();
    } catch (RejectedException e) {
      return CompletableFuture.failedFuture(e);
    }
    var left = Duration.ofNanos(deadline.atNanos() - System.nanoTime());
    var usage = deadline.usage();
    var call = ReadRequest.of(request);
    var timeout = left.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : left;
    var limits = RemoteReadLimits.of(request, deadline);
    CompletionStage<ShardResponse> response;
    if (usage == null) {
      response = sender.ask(call, deadline.operation(), timeout, limits);
    } else {
      var metered = new ReadRequest.Metered(call);
      response =
          sender
              .ask(metered, deadline.operation(), timeout, limits)
              .thenApply(wire -> {
                var result = metered.responseType().decode(wire);
                result.usage().forEach(usage::add);
                return result.answer();
              });
    }
    return response.thenApply(wire -> request.respond(call.responseType().decode(wire)));
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
