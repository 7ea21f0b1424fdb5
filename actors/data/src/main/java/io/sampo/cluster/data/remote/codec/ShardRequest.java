package io.sampo.cluster.data.remote.codec;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request for a replica on another peer. Record component names are part of the wire format.
 *
 * @param <R> the result that the caller gets
 */
public sealed interface ShardRequest<R>
    permits FeedRequest, ReadRequest, ReplicationRequest, TransferRequest {
  /** Returns the mapping between the result and the response on the wire. */
  default ShardResponseMapper<R> responseType() {
    return ShardResponseMapper.forRequest(this);
  }

  /** Encodes the result of this request once it is available. */
  default CompletionStage<ShardResponse> respond(CompletionStage<? extends R> result) {
    return result.thenApply(responseType()::encode);
  }

  /** Encodes a result that is already available. */
  default CompletionStage<ShardResponse> respondNow(R result) {
    return CompletableFuture.completedFuture(responseType().encode(result));
  }
}
