package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.ReplicationBatchResults;
import io.sampo.cluster.data.remote.codec.ReplicationCodec;
import io.sampo.cluster.data.remote.codec.ReplicationCodec.Result;
import io.sampo.cluster.wire.InterimAndFinalResponse;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.shard.replication.WalCatchUp;
import io.sampo.storage.io.CpuQuota;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Receives replicated operations from other peers and submits them to this peer's replicas. */
public final class ReplicationServer {
  /**
   * How long a replicated write waits for the local replica to open. The wait is short because a
   * client is waiting. A replica that opens too late misses the write and is recovered later.
   */
  static final Duration OPEN_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofMillis(800));

  private static final Duration POLL = Duration.ofMillis(20);

  /** Batches up to this size are decoded on the event loop. */
  private static final int MAX_INLINE_BYTES = 256 << 10;

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final WalCatchUp catchUp;
  private final Scheduler scheduler;
  private final Executor executor;

  /** Creates the server; large batches are decoded on {@code executor}. */
  public ReplicationServer(
      ReplicaRegistry replicas,
      ReplicationComponents replication,
      Scheduler scheduler,
      Executor executor) {
    this.replicas = replicas;
    this.sets = replication.sets();
    this.catchUp = replication.catchUp();
    this.scheduler = scheduler;
    this.executor = executor;
  }

  public void start(PeerNetwork network) {
    network.onTwoPhaseRequest(PeerRpcService.COPY, this::take);
  }

  private InterimAndFinalResponse take(byte[] body) {
    boolean here = body.length <= MAX_INLINE_BYTES;
    var results =
        take(
            CompletableFuture.supplyAsync(
                () -> ReplicationCodec.batch(body), here ? Runnable::run : executor));
    return new InterimAndFinalResponse(
        results.logged().thenApply(ReplicationCodec::results),
        results.applied().thenApply(ReplicationCodec::results));
  }

  /** Submits a batch to the local replica. */
  ReplicationBatchResults take(CompletionStage<ReplicationCodec.Batch> batch) {
    var taken = batch.thenCompose(come -> submit(come, OPEN_TIMEOUT.dividedBy(POLL)));
    return new ReplicationBatchResults(
        taken.thenCompose(all -> results(all, WriteCompletionFutures::logged)),
        taken.thenCompose(all -> results(all, WriteCompletionFutures::applied)));
  }

  private CompletionStage<List<WriteCompletionFutures>> submit(
      ReplicationCodec.Batch batch, long pollsLeft) {
    var replica =
        replicas
            .find(batch.replica())
            .filter(found -> found.isOpen() || isSetAside(found, batch.replica()));
    if (replica.isPresent()) {
      return CompletableFuture.completedFuture(submit(replica.get().writes(), batch));
    }
    if (pollsLeft == 0) {
      // The replica did not open in time, so reject each operation. The leader tolerates this if
      // the replica is a transfer's target, which gets the operations from the transfer's source.
      CompletionStage<Long> rejected =
          RejectedException.failed(Rejection.Precondition.noLocalReplica(batch.replica().shard()));
      return CompletableFuture.completedFuture(
          batch.operations().stream()
              .map(_ -> new WriteCompletionFutures(rejected, rejected))
              .toList());
    }
    var paused = new CompletableFuture<Void>();
    scheduler.later(POLL, executor, () -> paused.complete(null));
    return paused.thenCompose(_ -> submit(batch, pollsLeft - 1));
  }

  /** A transfer's target is merely not open yet while its earlier files make way. */
  private boolean isSetAside(ReplicaStatus replica, ReplicaId id) {
    if (replica.damage().isEmpty()) {
      return false;
    }
    var set = sets.of(id);
    return set.states().getOrDefault(set.self(), ReplicaState.DEAD).holdsData();
  }

  /** Submits a replicated batch to the local replica, regardless of that replica's state. */
  private List<WriteCompletionFutures> submit(ReplicaWrites replica, ReplicationCodec.Batch batch) {
    boolean isLinearizable = sets.of(batch.replica()).settings().isLinearizable();
    return batch.operations().stream()
        .map(taken ->
            isLinearizable || taken.isCondition()
                ? submitInOrder(replica, batch, taken)
                : submit(replica, batch, taken, false))
        .toList();
  }

  /**
   * Submits an operation that may depend on the leader's earlier ones. If it has overtaken one, the
   * replica fetches that from the leader first.
   */
  private WriteCompletionFutures submitInOrder(
      ReplicaWrites replica, ReplicationCodec.Batch batch, OperationLogged taken) {
    var first = submit(replica, batch, taken, true);
    var last =
        first
            .logged()
            .handle((_, failure) -> failure != null && isOutOfOrder(failure))
            .thenCompose(overtook ->
                overtook
                    ? catchUp
                        .from(batch.leader(), batch.replica())
                        .handle((_, _) -> submit(replica, batch, taken, true))
                    : CompletableFuture.completedFuture(first));
    return new WriteCompletionFutures(
        last.thenCompose(WriteCompletionFutures::logged),
        last.thenCompose(WriteCompletionFutures::applied));
  }

  private static boolean isOutOfOrder(Throwable failure) {
    return Futures.cause(failure) instanceof RejectedException rejected
        && rejected.rejection().equals(ReplicaStateMachine.OUT_OF_ORDER);
  }

  /**
   * Submits an operation, which fails if its sender may not act as leader. That is checked when it
   * is logged, so that none follows the response to a new leader's fence.
   */
  private WriteCompletionFutures submit(
      ReplicaWrites replica, ReplicationCodec.Batch batch, OperationLogged taken, boolean inOrder) {
    var fenced = new AtomicBoolean();
    var terms =
        WriteTerms.when(() -> {
          fenced.set(
              !sets.acceptsWrite(
                  batch.replica(), batch.leader(), batch.index(), taken.tag().epoch()));
          return !fenced.get();
        });
    var copy = new ReplicaWriteRequest.Copied(taken.stamp(), taken.update(), inOrder);
    var progress = replica.submit(copy, batch.await(), terms.withTag(taken.tag())).here();
    Function<Throwable, CompletionStage<Long>> explain =
        failure -> CompletableFuture.failedFuture(fenced.get() ? staleLeader(batch) : failure);
    return new WriteCompletionFutures(
        progress.logged().exceptionallyCompose(explain),
        progress.applied().exceptionallyCompose(explain));
  }

  private static StaleLeaderException staleLeader(ReplicationCodec.Batch batch) {
    return new StaleLeaderException(
        new Rejection.ShardUnavailable(
            "the replica of shard %s on peer %s is not allowed to lead writes"
                .formatted(batch.replica().shard(), batch.leader())));
  }

  private static CompletionStage<List<Result>> results(
      List<WriteCompletionFutures> all,
      Function<WriteCompletionFutures, CompletionStage<Long>> step) {
    var results = new ArrayList<CompletableFuture<Result>>();
    for (var progress : all) {
      results.add(step.apply(progress).handle(ReplicationServer::result).toCompletableFuture());
    }
    return Futures.results(results);
  }

  private static Result result(Long operation, Throwable failure) {
    if (failure == null) {
      return new Result(operation, Optional.empty());
    }
    var cause = Futures.cause(failure);
    if (cause instanceof StaleLeaderException outdated) {
      return Result.outdated(outdated.rejection());
    }
    return Result.of(
        cause instanceof RejectedException rejected
            ? rejected.rejection()
            : StorageException.rejectionOf(cause));
  }
}
