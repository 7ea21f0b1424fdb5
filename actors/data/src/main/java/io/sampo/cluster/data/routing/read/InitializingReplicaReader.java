package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Reads a local replica that the catalog lists as serving but that is not ready yet. If the replica
 * was just created, reads wait until it learns its state. Otherwise reads fail until it is serving.
 */
public record InitializingReplicaReader(ReplicaHandle replica) implements ShardReader {
  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return replica
        .reads()
        .arrival()
        .toCompletableFuture()
        .completeOnTimeout(null, deadline.allowed().toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ ->
            replica
                .reads()
                .view()
                .orElseThrow(() -> ReplicaNotServingException.of(replica))
                .read(request, deadline));
  }
}
