package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.ReplicationRequest;
import io.sampo.cluster.data.remote.codec.ShardRequest;
import io.sampo.cluster.data.remote.codec.ShardResponse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.transfer.model.StepResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The transport for shard requests to other peers. Thread-safe and non-blocking. */
interface ShardTransport {
  /**
   * Sends a request. Fails with a {@code RejectedException} if the peer rejects it or does not
   * respond.
   *
   * @param operation the name that a timeout error reports
   */
  CompletionStage<ShardResponse> send(
      PeerId peer, ReplicaId replica, ShardRequest<?> request, String operation, Duration timeout);

  /** Sends a request to a peer's replica and decodes the response to its typed result. */
  default <R> CompletionStage<R> ask(
      PeerId peer, ReplicaId replica, ShardRequest<R> request, String operation, Duration timeout) {
    return send(peer, replica, request, operation, timeout)
        .thenApply(request.responseType()::decode);
  }

  /**
   * Repeats a request until the peer reports that the work is complete. The timeout applies to each
   * request separately.
   */
  default CompletionStage<Void> askUntilDone(
      PeerId peer,
      ReplicaId replica,
      ShardRequest<StepResult> request,
      String operation,
      Duration timeout) {
    return ask(peer, replica, request, operation, timeout)
        .thenCompose(step ->
            step == StepResult.DONE
                ? CompletableFuture.completedFuture(null)
                : askUntilDone(peer, replica, request, operation, timeout));
  }

  /** Makes a peer's replica fetch what it lacks from the WAL of {@code from}, or fails. */
  default CompletionStage<Void> pull(
      PeerId peer, ReplicaId replica, PeerId from, String operation, Duration timeout) {
    return ask(peer, replica, new ReplicationRequest.Pull(from.value()), operation, timeout)
        .thenAccept(response -> {
          if (response == StepResult.WAL_TRUNCATED) {
            throw RejectedException.shardUnavailable(
                "the WAL of peer " + from + " does not reach back far enough");
          }
        });
  }
}
