package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.shard.LocalShardReader;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes updates from the queue and forms the next batch for the WAL. A conditional update blocks
 * the queue until all earlier operations are applied and its condition is evaluated. A large update
 * is split into chunks, which are written only as fast as the engine applies them. Updates that do
 * not fit on the disk are rejected. Only the replica's actor may use this class.
 */
final class UpdateBatcher {

  /**
   * The result of evaluating an update's filter. On success, {@code to} is the equivalent operation
   * on explicit point ids. On failure, {@code why} is the error.
   */
  record Resolution(
      PendingUpdate update, ReplicaWriteRequest.@Nullable Resolved to, @Nullable Throwable why) {}

  private final LocalReplica replica;
  private final WalApplyWorker worker;
  private final FreeDiskSpaceProvider space;
  private final InstantSource time;
  private final Runnable wake;
  private final Consumer<Resolution> onResolution;
  private final UpdateChunkQueue chunks = new UpdateChunkQueue();
  private @Nullable PendingUpdate resolving;

  /**
   * Creates a batcher.
   *
   * @param wake makes the actor poll again; called from any thread
   * @param onResolution receives the concrete operation for an update by filter, on the worker's
   *     thread
   */
  UpdateBatcher(
      LocalReplica replica,
      FreeDiskSpaceProvider space,
      InstantSource time,
      Runnable wake,
      Consumer<Resolution> onResolution) {
    this.replica = replica;
    this.worker = replica.worker();
    this.space = space;
    this.time = time;
    this.wake = wake;
    this.onResolution = onResolution;
  }

  void begin() {
    resolving = null;
  }

  /** Returns the next batch of updates to write to the WAL. The batch may be empty. */
  List<PendingUpdate> next() {
    if (resolving != null || (!chunks.isEmpty() && !worker.hasRoom(wake))) {
      return List.of();
    }
    var chunk = chunks.next();
    if (chunk != null) {
      return withSpace(List.of(chunk));
    }
    var group = replica.queue().takeGroup();
    if (!group.isEmpty()
        && group.getFirst().draft() instanceof ReplicaWriteRequest.Conditional(var resolve)) {
      var update = group.getFirst().startedAt(time.millis());
      if (update.checkMayBegin()) {
        resolve(update, resolve);
      } else {
        wakeIfPending();
      }
      return List.of();
    }
    return withSpace(group.size() == 1 ? List.of(firstChunk(group.getFirst())) : group);
  }

  /** Splits an oversized update and returns its first chunk; returns a small one unchanged. */
  private PendingUpdate firstChunk(PendingUpdate update) {
    var started = update.startedAt(time.millis());
    var id = update.terms().id();
    if (started.bytes() > UpdateQueue.MAX_GROUP_BYTES && id != null) {
      var first =
          replica.receipts(id.request()).stream()
              .filter(known -> known.id().matches(id))
              .findFirst();
      if (first.isPresent()) {
        return started.resolvedTo(
            new ReplicaWriteRequest.Resolved(ReplicaWriteRequest.NO_OP, first.get().effect()));
      }
    }
    return chunks.begin(started, UpdateQueue.MAX_GROUP_BYTES);
  }

  private void resolve(
      PendingUpdate update,
      BiFunction<LocalShardReader, Reservation, ReplicaWriteRequest.Resolved> resolve) {
    resolving = update;
    worker.runAfterPending(
        () -> {
          try (var scratch = replica.backlog().openScratch()) {
            var operation = worker.readOnCallingThread(view -> resolve.apply(view, scratch));
            long bytes = update.resolvedTo(operation).heapBytes();
            replica.backlog().hold(replica.id().collection(), bytes, update.applied());
            onResolution.accept(new Resolution(update, operation, null));
          } catch (RuntimeException e) {
            onResolution.accept(new Resolution(update, null, e));
          }
        });
  }

  /**
   * Returns the updates to log after an update's filter was resolved to point ids. Normally this is
   * the resolved update. If that update has failed, returns the next queued updates.
   */
  List<PendingUpdate> resolved(Resolution resolution) {
    if (resolution.update().applied().isDone()) {
      // The update was already failed when the actor restarted.
      return next();
    }
    resolving = null;
    if (resolution.to() == null) {
      var why = resolution.why();
      resolution.update().fail(why == null ? new IllegalStateException("not resolved") : why);
      return next();
    }
    var update = resolution.update().resolvedTo(resolution.to());
    return withSpace(List.of(firstChunk(update)));
  }

  /**
   * Checks that there is disk space for a batch of updates. Returns the batch if so; otherwise
   * fails every update and returns an empty list.
   */
  private List<PendingUpdate> withSpace(List<PendingUpdate> group) {
    if (group.isEmpty()
        || space.availableBytes() >= group.stream().mapToLong(PendingUpdate::appliedBytes).sum()) {
      return group;
    }
    if (group.stream().anyMatch(update -> update.draft() instanceof ReplicaWriteRequest.Copied)) {
      replica.reportMissedWrite();
    }
    var full = new Rejection.InsufficientStorage("no disk space is left to log the update");
    group.forEach(update -> update.fail(full));
    wakeIfPending();
    return List.of();
  }

  /**
   * Fails the update that is partly logged or whose filter is being resolved. Called when the actor
   * stops or restarts.
   */
  void abort(Rejection why) {
    chunks.fail(why);
    if (resolving != null) {
      resolving.fail(why);
    }
  }

  /** Notifies the replica's actor if more updates are queued. Called after each WAL batch. */
  void wakeIfPending() {
    if (replica.queue().hasMore() || !chunks.isEmpty()) {
      wake.run();
    }
  }
}
