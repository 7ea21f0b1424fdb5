package io.sampo.cluster.remote;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.remote.CopyCodec.Result;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.Service;
import io.sampo.cluster.wire.Steps;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.model.Draft;
import io.sampo.shard.port.OutdatedException;
import io.sampo.shard.port.Progress;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.ReplicaSets;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.shard.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Receives replicated operations from other peers and submits them to this peer's replicas. */
public final class CopyServer {
  /**
   * How long to wait for a replica to open. Short, because a client is waiting; a slower replica is
   * recovered later.
   */
  private static final Duration LONGEST_OPENING = Duration.ofMillis(800);

  private static final Duration POLL = Duration.ofMillis(20);

  /** Batches up to this size are decoded on the event loop. */
  private static final int MOST_BYTES_HERE = 256 << 10;

  private final ReplicaRegistry replicas;
  private final ReplicaSets sets;
  private final Catalog catalog;
  private final Scheduler scheduler;
  private final Executor executor;

  /** Starts serving; large batches are decoded on {@code executor}. */
  public static void start(
      PeerNetwork network,
      ReplicaRegistry replicas,
      ReplicaSets sets,
      Catalog catalog,
      Executor executor) {
    var server = new CopyServer(replicas, sets, catalog, SystemScheduler.INSTANCE, executor);
    network.onSteps(Service.COPY, server::take);
  }

  CopyServer(
      ReplicaRegistry replicas,
      ReplicaSets sets,
      Catalog catalog,
      Scheduler scheduler,
      Executor executor) {
    this.replicas = replicas;
    this.sets = sets;
    this.catalog = catalog;
    this.scheduler = scheduler;
    this.executor = executor;
  }

  private Steps take(byte[] body) {
    boolean here = body.length <= MOST_BYTES_HERE;
    var results =
        take(
            CompletableFuture.supplyAsync(
                () -> CopyCodec.batch(body), here ? Runnable::run : executor));
    return new Steps(
        results.logged().thenApply(CopyCodec::results),
        results.applied().thenApply(CopyCodec::results));
  }

  /** Submits a batch to the local replica. */
  BatchResults take(CompletionStage<CopyCodec.Batch> batch) {
    var taken = batch.thenCompose(come -> submit(come, LONGEST_OPENING.dividedBy(POLL)));
    return new BatchResults(
        taken.thenCompose(all -> results(all, Progress::logged)),
        taken.thenCompose(all -> results(all, Progress::applied)));
  }

  /**
   * Submits a batch, and polls up to {@code patience} times for a replica that is still opening.
   */
  private CompletionStage<List<Progress>> submit(CopyCodec.Batch batch, long patience) {
    var replica =
        replicas
            .find(batch.replica())
            .filter(found -> found.isOpen() || found.damage().isPresent());
    if (replica.isPresent()) {
      return CompletableFuture.completedFuture(submit(replica.get(), batch));
    }
    if (patience == 0) {
      // Reject each operation, not the request: a replica about to be filled gets them from its
      // source.
      CompletionStage<Long> refused =
          CompletableFuture.failedFuture(
              new RefusedException(
                  new Refusal.Precondition(
                      "no local replica of shard " + batch.replica().shard())));
      return CompletableFuture.completedFuture(
          batch.operations().stream().map(_ -> new Progress(refused, refused)).toList());
    }
    var paused = new CompletableFuture<Void>();
    scheduler.later(POLL, executor, () -> paused.complete(null));
    return paused.thenCompose(_ -> submit(batch, patience - 1));
  }

  /** Submits a batch in any replica state, provided that its sender is allowed to lead writes. */
  private List<Progress> submit(ReplicaHandle replica, CopyCodec.Batch batch) {
    var leader = sets.of(batch.replica()).states().get(batch.leader());
    if (catalog.state().index() >= batch.index() && (leader == null || !leader.isUpdateTruth())) {
      CompletionStage<Long> refused =
          CompletableFuture.failedFuture(
              new OutdatedException(
                  new Refusal.ShardUnavailable(
                      "the replica of shard %s on peer %s is not allowed to lead writes"
                          .formatted(batch.replica().shard(), batch.leader()))));
      return batch.operations().stream().map(_ -> new Progress(refused, refused)).toList();
    }
    return batch.operations().stream()
        .map(
            taken ->
                replica
                    .submit(new Draft.Copied(taken.stamp(), taken.update()), batch.await())
                    .here())
        .toList();
  }

  private static CompletionStage<List<Result>> results(
      List<Progress> all, Function<Progress, CompletionStage<Long>> step) {
    var results = new ArrayList<CompletableFuture<Result>>();
    for (var progress : all) {
      results.add(step.apply(progress).handle(CopyServer::result).toCompletableFuture());
    }
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
  }

  private static Result result(Long operation, Throwable failure) {
    if (failure == null) {
      return new Result(operation, Optional.empty());
    }
    var cause = Failures.cause(failure);
    if (cause instanceof OutdatedException outdated) {
      return Result.outdated(outdated.refusal());
    }
    return Result.of(
        cause instanceof RefusedException refused
            ? refused.refusal()
            : new Refusal.Internal(String.valueOf(cause.getMessage())));
  }
}
