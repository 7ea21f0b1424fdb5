package io.sampo.shard.actor;

import io.sampo.shard.model.UnloggedUpdate;
import io.sampo.shard.port.RemoteWriteProgress;
import io.sampo.shard.port.WriteProgress;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * An update from its submission until it is applied or fails. Each future is completed exactly
 * once.
 *
 * @param await whether the client waits until it is applied
 * @param mayBegin checked when the update is assigned its position in the WAL
 */
record PendingUpdate(
    UnloggedUpdate draft,
    boolean await,
    BooleanSupplier mayBegin,
    long bytes,
    CompletableFuture<Long> logged,
    CompletableFuture<Long> applied,
    CompletableFuture<List<RemoteWriteProgress>> copies) {

  /** Heap overhead of an update: its futures, callbacks, event and task. */
  private static final long OWN_HEAP_BYTES = 1 << 10;

  static PendingUpdate of(UnloggedUpdate draft, boolean await, BooleanSupplier mayBegin) {
    return of(
        draft,
        await,
        mayBegin,
        new CompletableFuture<>(),
        new CompletableFuture<>(),
        new CompletableFuture<>());
  }

  private static PendingUpdate of(
      UnloggedUpdate draft,
      boolean await,
      BooleanSupplier mayBegin,
      CompletableFuture<Long> logged,
      CompletableFuture<Long> applied,
      CompletableFuture<List<RemoteWriteProgress>> copies) {
    long bytes = size(draft, OperationSize::estimateBytes);
    return new PendingUpdate(draft, await, mayBegin, bytes, logged, applied, copies);
  }

  private static long size(UnloggedUpdate draft, ToLongFunction<UpdateOperation> measure) {
    return switch (draft) {
      case UnloggedUpdate.Resolved(var update) -> measure.applyAsLong(update);
      case UnloggedUpdate.Copied(_, var update) -> measure.applyAsLong(update);
      case UnloggedUpdate.Local(var update) -> measure.applyAsLong(update);
      case UnloggedUpdate.Conditional _ -> OperationSize.FIXED_BYTES;
    };
  }

  /** Estimates the heap that the update occupies. */
  long heapBytes() {
    return OWN_HEAP_BYTES + bytes + size(draft, OperationSize::objectBytes);
  }

  /** Estimates, on the low side, the disk space that applying the update needs. */
  long appliedBytes() {
    return bytes + size(draft, OperationSize::repeatedBytes);
  }

  /** Estimates the total WAL size of the updates. */
  static long bytes(List<PendingUpdate> updates) {
    return updates.stream().mapToLong(PendingUpdate::bytes).sum();
  }

  PendingUpdate resolvedTo(UnloggedUpdate.Resolved resolved) {
    return of(resolved, await, mayBegin, logged, applied, copies);
  }

  SubmittedUpdate submission() {
    return new SubmittedUpdate(
        new WriteProgress(logged.minimalCompletionStage(), applied.minimalCompletionStage()),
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
