package io.sampo.cluster.data.routing.read;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reads a shard, and retries during a failover. If the selected replicas are not serving, it
 * selects replicas again and retries with {@link ReadRetryPolicy}.
 *
 * @param first supplies the view for the first attempt
 * @param next supplies a fresh view for each retry; both suppliers throw if no replica is available
 * @param isRequired whether the request fails without this shard
 */
public record FailoverShardReader(
    Supplier<ShardReader> first,
    Supplier<ShardReader> next,
    boolean isRequired,
    Scheduler scheduler)
    implements ShardReader {

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    var policy =
        isRequired
            ? ReadRetryPolicy.patient(scheduler, deadline.atNanos())
            : ReadRetryPolicy.brief(scheduler, deadline.atNanos());
    return policy.of(
        () -> first.get().read(request, deadline), () -> next.get().read(request, deadline));
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
