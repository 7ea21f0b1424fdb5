package io.sampo.cluster.collection.routing;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import io.sampo.storage.shard.ShardView;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A shard whose replicas may be about to change places: a read that fails because some do not serve
 * looks for its way again, see {@link ReadRetries}.
 *
 * @param first the way that was found at the beginning
 * @param next the way as it is at any later time; both refuse while no replica can be asked
 */
record RetryingView(Supplier<ShardView> first, Supplier<ShardView> next, Scheduler scheduler)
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
