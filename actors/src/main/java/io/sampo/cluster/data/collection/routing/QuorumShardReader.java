package io.sampo.cluster.data.collection.routing;

import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reads a shard through several replicas, enforcing read consistency and failing over on errors.
 *
 * @param replicas in order of preference; at least as many as the consistency level requires
 */
record QuorumShardReader(List<ShardReader> replicas, ReadQuorum need, ReadFanOutSettings spread)
    implements ShardReader {
  QuorumShardReader {
    replicas = List.copyOf(replicas);
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return HedgedRead.ask(
            replicas.stream()
                .<Supplier<CompletionStage<A>>>map(view -> () -> view.read(request, deadline))
                .toList(),
            need.responses(),
            spread)
        .exceptionallyCompose(failure -> failed(failure, deadline))
        .thenApply(responses -> ReadConsistencyResolver.of(request, responses, need));
  }

  /** Reports a timeout instead of a replica failure if the deadline has passed. */
  private static <T> CompletionStage<T> failed(Throwable failure, Deadline deadline) {
    if (!ReplicaNotServingException.matches(FutureExceptionUnwrapper.cause(failure))) {
      deadline.check();
    }
    return CompletableFuture.failedStage(failure);
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
