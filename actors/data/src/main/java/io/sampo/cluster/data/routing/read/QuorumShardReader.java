package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.runtime.Futures;
import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads a shard through several replicas, enforcing read consistency and failing over on errors.
 *
 * @param replicas in order of preference; at least as many as the consistency level requires
 */
public record QuorumShardReader(
    List<ShardReader> replicas, ReadQuorum need, ReadFanOutSettings spread) implements ShardReader {
  public QuorumShardReader {
    replicas = List.copyOf(replicas);
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    var points = need.responses() > 1 ? PointListRead.of(request).orElse(null) : null;
    if (points != null) {
      return new ReconcilingRead(this, deadline)
          .run(points)
          .thenApply(hits -> request.respond(points.toResponse(hits)));
    }
    return ask(replica -> replica.read(request, deadline), deadline)
        .thenApply(responses ->
            request instanceof ShardReadRequest.Count
                ? request.respond(
                    ReadConsistencyResolver.count(
                        responses.stream().map(Long.class::cast).toList(), need))
                : responses.getFirst());
  }

  /** Runs a call on as many replicas as the consistency level requires. */
  <T> CompletionStage<List<T>> ask(
      Function<ShardReader, CompletionStage<T>> call, Deadline deadline) {
    return HedgedRead.ask(
            replicas.stream()
                .<Supplier<CompletionStage<T>>>map(view -> () -> call.apply(view))
                .toList(),
            need.responses(),
            spread)
        .exceptionallyCompose(failure -> failed(failure, deadline));
  }

  /** Reports a timeout instead of a replica failure if the deadline has passed. */
  private static <T> CompletionStage<T> failed(Throwable failure, Deadline deadline) {
    if (!ReplicaNotServingException.matches(Futures.cause(failure))) {
      deadline.check();
    }
    return CompletableFuture.failedStage(failure);
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
