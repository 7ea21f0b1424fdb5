package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A shard view that survives failover: if replicas are not serving, it resolves the replicas again
 * and retries with {@link ReadRetries}.
 *
 * @param first supplies the view for the first attempt
 * @param next supplies a fresh view for each retry; both suppliers throw if no replica is available
 */
record FailoverShardView(Supplier<ShardView> first, Supplier<ShardView> next, Scheduler scheduler)
    implements ShardView {

  @Override
  public <A> CompletionStage<A> read(ShardRead<A> request, Deadline deadline) {
    return ReadRetries.begin(scheduler)
        .until(deadline.atNanos())
        .of(() -> first.get().read(request, deadline), () -> next.get().read(request, deadline));
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
