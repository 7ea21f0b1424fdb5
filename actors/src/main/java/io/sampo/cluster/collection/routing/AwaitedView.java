package io.sampo.cluster.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A replica of this peer that is to serve, as all have agreed, and did not a moment ago. Reads wait
 * until a new one knows it; any other refuses them as long as it does not serve.
 */
record AwaitedView(ReplicaHandle replica) implements ShardView {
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
                    .orElseThrow(() -> NotServedException.of(replica))
                    .read(request, deadline));
  }
}
