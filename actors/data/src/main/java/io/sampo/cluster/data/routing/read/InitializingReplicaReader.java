package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a local replica that the catalog lists as serving but that is not ready yet. If the replica
 * was just created, reads wait until it learns its state. Otherwise reads fail until it is serving.
 * All reads that succeed use the same view.
 */
public final class InitializingReplicaReader implements ShardReader {
  private final ReplicaHandle replica;
  private @Nullable ShardReader view;

  public InitializingReplicaReader(ReplicaHandle replica) {
    this.replica = replica;
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return replica
        .reads()
        .arrival()
        .toCompletableFuture()
        .completeOnTimeout(null, deadline.allowed().toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> view().read(request, deadline));
  }

  private synchronized ShardReader view() {
    if (view == null) {
      view = replica.reads().view().orElseThrow(() -> ReplicaNotServingException.of(replica));
    }
    return view;
  }
}
