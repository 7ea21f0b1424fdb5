package io.sampo.cluster.data.routing;

import io.sampo.cluster.data.routing.read.LocalFirstReader;
import io.sampo.cluster.data.routing.replica.NoResponseException;
import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.CommitVerifier;
import io.sampo.shard.replication.ShardLeadership;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads points by id from one replica of a linearizable shard, and has the {@link CommitVerifier}
 * check the result. A read that cannot be verified is repeated, on the next replica.
 */
record LinearizableReader(ReplicaId id, ShardRouter router, RouterDependencies dependencies)
    implements ShardReader {

  /** Longer than a failover of the leader, or the handover of a resharding. */
  private static final Duration RETRY_WINDOW = Duration.ofSeconds(6);

  /** A peer that has just started or resumed needs this long to hear from the others. */
  private static final Duration QUORUM_WAIT = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /** A verification fails whenever the collection's metadata changes meanwhile. */
  private static final int MAX_VERIFICATIONS = 8;

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    var result = new CompletableFuture<A>();
    long startNanos = dependencies.scheduler().nanoTime();
    attempt(request, deadline, startNanos, 0, result);
    // The verification waits for the replicas' disks, and does not know the deadline.
    var limit = Duration.ofNanos(Math.max(0, deadline.atNanos() - startNanos));
    return Futures.explainTimeout(
        dependencies.scheduler().within(limit, result),
        () ->
            new RejectedException(new Rejection.Timeout(deadline.operation(), deadline.allowed())));
  }

  private <A> void attempt(
      ShardReadRequest<A> request,
      Deadline deadline,
      long startNanos,
      int number,
      CompletableFuture<A> result) {
    CompletableFuture.completedFuture(null)
        .thenCompose(_ -> readOnce(request, deadline, number))
        .whenComplete((value, failure) -> {
          if (failure == null) {
            result.complete(value);
          } else if (mayRetry(Futures.cause(failure), deadline, startNanos)) {
            dependencies
                .scheduler()
                .later(
                    RETRY_DELAY, () -> attempt(request, deadline, startNanos, number + 1, result));
          } else {
            result.completeExceptionally(failure);
          }
        });
  }

  private boolean mayRetry(Throwable error, Deadline deadline, long startNanos) {
    long now = dependencies.scheduler().nanoTime();
    var window = dependencies.peers().hasQuorum() ? RETRY_WINDOW : QUORUM_WAIT;
    return (error instanceof NoResponseException
            || ReplicaNotServingException.matches(error)
            || (LocalFirstReader.mayBeDamage(error) && dependencies.sets().hasOthers(id)))
        && now - startNanos < window.toNanos()
        && now - deadline.atNanos() < 0
        // If a resharding has removed the shard, the caller routes the read again.
        && !dependencies.sets().of(id).states().isEmpty();
  }

  private <A> CompletionStage<A> readOnce(
      ShardReadRequest<A> request, Deadline deadline, int number) {
    var unchanged = dependencies.sets().watch(id);
    if (!dependencies.peers().hasQuorum() && dependencies.sets().fences()) {
      throw new RejectedException(ShardLeadership.noQuorum(id));
    }
    if (dependencies.peers().mayHaveMissedMetadata() && dependencies.sets().fences()) {
      throw new RejectedException(ShardLeadership.OUTDATED_METADATA);
    }
    var readers = router.rankedReaders();
    if (readers.isEmpty() || dependencies.fence().isHandingOver(id)) {
      throw unavailable("no replica serves its points now");
    }
    var source = readers.get(number % readers.size());
    var verifier = dependencies.verifier();
    return verifier
        .settle(id, source)
        .thenCompose(_ -> router.viewOn(source).read(request, deadline))
        .thenCompose(value ->
            verifier
                .verify(id, source, unchanged, this::barrier)
                .thenApply(valid -> {
                  if (!valid) {
                    throw unavailable("its replicas are changing");
                  }
                  return value;
                }));
  }

  /** Completes when all operations that the local replica has now are known to be committed. */
  CompletionStage<Void> verifyLocal() {
    return verifyLocal(MAX_VERIFICATIONS);
  }

  private CompletionStage<Void> verifyLocal(int attempts) {
    if (attempts == 0) {
      throw unavailable("its replicas are changing");
    }
    var sets = dependencies.sets();
    return dependencies
        .verifier()
        .verify(id, sets.self(), sets.watch(id), this::barrier)
        .thenCompose(
            valid -> valid ? CompletableFuture.completedFuture(null) : verifyLocal(attempts - 1));
  }

  private CompletionStage<UpdateResult> barrier() {
    return router
        .write(
            new ShardWriteRequest.Barrier(0),
            new WriteOptions(false, WriteOptions.Ordering.WEAK, null))
        .exceptionally(failure -> {
          throw unavailable(String.valueOf(Futures.cause(failure).getMessage()));
        });
  }

  private RejectedException unavailable(String cause) {
    return RejectedException.shardUnavailable(
        "shard %s cannot serve a linearizable read: %s".formatted(id.shard(), cause));
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
