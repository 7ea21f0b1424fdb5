package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A view of a local replica that serves reads according to the catalog but is not ready yet. Reads
 * wait for a new replica to learn its state; otherwise they fail until the replica serves.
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
