package io.sampo.shard.wal;

import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.handle.ReplicatedWriteFutures;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.operation.SchemaOperations;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks an update from submission until it is applied or fails. Each future is completed exactly
 * once.
 *
 * @param await whether the client waits until the update is applied
 * @param startMillis the clock when the update left the queue, or {@code null} before; a pause
 *     after that does not make its timestamp later
 */
public record PendingUpdate(
    ReplicaWriteRequest draft,
    boolean await,
    WriteTerms terms,
    long bytes,
    @Nullable Long startMillis,
    CompletableFuture<Long> logged,
    CompletableFuture<Long> applied,
    CompletableFuture<List<RemoteWriteCompletionFutures>> copies,
    CompletableFuture<WriteEffect> effect) {

  /** Heap overhead of an update: its futures, callbacks, event and task. */
  private static final long OWN_HEAP_BYTES = 1 << 10;

  /** Room for one point with a vector of 4,096 dimensions and a page of text. */
  static final long MAX_SMALL_BYTES = 32 << 10;

  public static PendingUpdate of(ReplicaWriteRequest draft, boolean await, WriteTerms terms) {
    return new PendingUpdate(
        draft,
        await,
        terms,
        estimateBytes(draft, terms),
        null,
        new CompletableFuture<>(),
        new CompletableFuture<>(),
        new CompletableFuture<>(),
        new CompletableFuture<>());
  }

  private static long estimateBytes(ReplicaWriteRequest draft, WriteTerms terms) {
    return size(draft, OperationSizeEstimator::estimateBytes)
        + (long) ReceiptCodec.RECEIPT_BYTES * terms.tag().receipts().size();
  }

  private static long size(ReplicaWriteRequest draft, ToLongFunction<UpdateOperation> measure) {
    return switch (draft) {
      case ReplicaWriteRequest.Resolved(var update, _) -> measure.applyAsLong(update);
      case ReplicaWriteRequest.Copied(_, var update, _) -> measure.applyAsLong(update);
      case ReplicaWriteRequest.Local(var update) -> measure.applyAsLong(update);
      case ReplicaWriteRequest.Conditional _ -> OperationSizeEstimator.FIXED_BYTES;
    };
  }

  /** Returns the operation, or the largest that a condition may result in, if that is known. */
  @Nullable UpdateOperation bound() {
    return switch (draft) {
      case ReplicaWriteRequest.Resolved(var update, _) -> update;
      case ReplicaWriteRequest.Copied(_, var update, _) -> update;
      case ReplicaWriteRequest.Local(var update) -> update;
      case ReplicaWriteRequest.Conditional(_, var bound, _) -> bound;
    };
  }

  /** Returns the client's update whose condition is still to be evaluated, if that is known. */
  @Nullable UpdateRequest request() {
    return draft instanceof ReplicaWriteRequest.Conditional(_, _, var request) ? request : null;
  }

  /** Returns true if the update's condition may be evaluated with the index of this field. */
  public boolean mayUseIndex(JsonPath field) {
    var request = request();
    var filter = request == null ? null : request.filter();
    return filter != null && filter.mayUseIndex(field);
  }

  /** Returns true if the update lists its points, and these are few. */
  boolean isSmall() {
    var operation = bytes > MAX_SMALL_BYTES ? null : bound();
    return operation != null && isSmall(operation);
  }

  static boolean isSmall(UpdateOperation operation) {
    return !SchemaOperations.changesSchema(operation)
        && OperationSizeEstimator.estimateBytes(operation) <= MAX_SMALL_BYTES;
  }

  public long heapBytes() {
    return OWN_HEAP_BYTES + bytes + size(draft, OperationSizeEstimator::objectBytes);
  }

  /** Returns a low estimate of the disk space that the update will occupy once it is applied. */
  public long appliedBytes() {
    return bytes + size(draft, OperationSizeEstimator::repeatedBytes);
  }

  /** Returns the update's rank in the disk budget. */
  public DiskBudget.Use diskUse() {
    var operation = bound();
    if (operation instanceof UpdateOperation.DeletePoints
        || operation instanceof UpdateOperation.DeleteFieldIndex
        || operation instanceof UpdateOperation.DeleteVectorName
        || operation instanceof UpdateOperation.Reset
        || (operation instanceof UpdateOperation.MergePoints(var points) && points.isEmpty())) {
      return DiskBudget.Use.DELETION;
    }
    return draft instanceof ReplicaWriteRequest.Copied
        ? DiskBudget.Use.REPLICATION
        : DiskBudget.Use.UPSERT;
  }

  /** Estimates the total WAL size of the updates. */
  public static long bytes(List<PendingUpdate> updates) {
    return updates.stream().mapToLong(PendingUpdate::bytes).sum();
  }

  public PendingUpdate resolvedTo(ReplicaWriteRequest.Resolved resolved) {
    return new PendingUpdate(
        resolved,
        await,
        terms,
        estimateBytes(resolved, terms),
        startMillis,
        logged,
        applied,
        copies,
        effect);
  }

  /** Returns the update with its start time, which is {@code millis} unless it has one. */
  public PendingUpdate startedAt(long millis) {
    return startMillis != null
        ? this
        : new PendingUpdate(draft, await, terms, bytes, millis, logged, applied, copies, effect);
  }

  /** Checks the update's precondition, and fails the update if it does not hold. */
  public boolean checkMayBegin() {
    boolean holds = terms.mayBegin().getAsBoolean();
    if (!holds) {
      fail(new Rejection.ShardUnavailable("the write came too late"));
    }
    return holds;
  }

  public ReplicatedWriteFutures submission() {
    return new ReplicatedWriteFutures(
        new WriteCompletionFutures(
            logged.minimalCompletionStage(), applied.minimalCompletionStage()),
        copies.minimalCompletionStage(),
        effect.minimalCompletionStage());
  }

  public void fail(Rejection rejection) {
    fail(new RejectedException(rejection));
  }

  public void fail(Throwable cause) {
    effect.complete(WriteEffect.NONE);
    copies.complete(List.of());
    logged.completeExceptionally(cause);
    applied.completeExceptionally(cause);
  }
}
