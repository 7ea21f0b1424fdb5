package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * Tracks an update from submission until it is applied or fails. Each future is completed exactly
 * once.
 *
 * @param await whether the client waits until the update is applied
 * @param mayBegin a precondition, checked just before the update is written to the WAL
 */
record PendingUpdate(
    ReplicaWriteRequest draft,
    boolean await,
    BooleanSupplier mayBegin,
    long bytes,
    CompletableFuture<Long> logged,
    CompletableFuture<Long> applied,
    CompletableFuture<List<RemoteWriteCompletionFutures>> copies) {

  /** Heap overhead of an update: its futures, callbacks, event and task. */
  private static final long OWN_HEAP_BYTES = 1 << 10;

  static PendingUpdate of(ReplicaWriteRequest draft, boolean await, BooleanSupplier mayBegin) {
    return of(
        draft,
        await,
        mayBegin,
        new CompletableFuture<>(),
        new CompletableFuture<>(),
        new CompletableFuture<>());
  }

  private static PendingUpdate of(
      ReplicaWriteRequest draft,
      boolean await,
      BooleanSupplier mayBegin,
      CompletableFuture<Long> logged,
      CompletableFuture<Long> applied,
      CompletableFuture<List<RemoteWriteCompletionFutures>> copies) {
    long bytes = size(draft, OperationSizeEstimator::estimateBytes);
    return new PendingUpdate(draft, await, mayBegin, bytes, logged, applied, copies);
  }

  private static long size(ReplicaWriteRequest draft, ToLongFunction<UpdateOperation> measure) {
    return switch (draft) {
      case ReplicaWriteRequest.Resolved(var update) -> measure.applyAsLong(update);
      case ReplicaWriteRequest.Copied(_, var update) -> measure.applyAsLong(update);
      case ReplicaWriteRequest.Local(var update) -> measure.applyAsLong(update);
      case ReplicaWriteRequest.Conditional _ -> OperationSizeEstimator.FIXED_BYTES;
    };
  }

  long heapBytes() {
    return OWN_HEAP_BYTES + bytes + size(draft, OperationSizeEstimator::objectBytes);
  }

  /** Returns a low estimate of the disk space that the update will occupy once it is applied. */
  long appliedBytes() {
    return bytes + size(draft, OperationSizeEstimator::repeatedBytes);
  }

  /** Estimates the total WAL size of the updates. */
  static long bytes(List<PendingUpdate> updates) {
    return updates.stream().mapToLong(PendingUpdate::bytes).sum();
  }

  PendingUpdate resolvedTo(ReplicaWriteRequest.Resolved resolved) {
    return of(resolved, await, mayBegin, logged, applied, copies);
  }

  ReplicatedWriteFutures submission() {
    return new ReplicatedWriteFutures(
        new WriteCompletionFutures(
            logged.minimalCompletionStage(), applied.minimalCompletionStage()),
        copies.minimalCompletionStage());
  }

  void fail(Rejection why) {
    fail(new RejectedException(why));
  }

  void fail(Throwable why) {
    copies.complete(List.of());
    logged.completeExceptionally(why);
    applied.completeExceptionally(why);
  }
}
