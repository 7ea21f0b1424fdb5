package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Reads a local replica that the catalog lists as serving but that is not ready yet. A read of a
 * newly created replica waits until the replica learns its state. Other reads fail until the
 * replica is serving.
 */
record StartingReplicaView(ReplicaHandle replica) implements ShardView {
  @Override
  public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
    return replica
        .arrival()
        .toCompletableFuture()
        .completeOnTimeout(null, deadline.allowed().toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(
            _ ->
                replica
                    .view()
                    .orElseThrow(() -> ReplicaNotServingException.of(replica))
                    .read(request, deadline));
  }
}
