package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.UpdateChunkQueue;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.model.Rejection;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes updates from the queue and forms the next batch for the WAL. A conditional update blocks
 * the queue until all earlier operations are applied and its condition is evaluated. A large update
 * is split into chunks, which are written only as fast as the engine applies them. Updates that do
 * not fit on the disk are rejected. Only the replica's actor may use this class.
 */
final class UpdateBatcher {

  /** A group, and its updates after their conditions were evaluated, without those that failed. */
  record Resolution(List<PendingUpdate> group, List<PendingUpdate> updates) {}

  private final LocalReplica replica;
  private final WalApplyWorker worker;
  private final FreeDiskSpaceProvider space;
  private final InstantSource time;
  private final Runnable wake;
  private final Consumer<Resolution> onResolution;
  private final UpdateChunkQueue chunks = new UpdateChunkQueue();
  private List<PendingUpdate> resolving = List.of();

  /**
   * Creates a batcher.
   *
   * @param wake makes the actor poll again; called from any thread
   * @param onResolution receives the concrete operations of conditional updates, on the worker's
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
    resolving = List.of();
  }

  /** Returns the next batch of updates to write to the WAL. The batch may be empty. */
  List<PendingUpdate> next() {
    if (!resolving.isEmpty() || (!chunks.isEmpty() && !worker.hasRoom(wake))) {
      return List.of();
    }
    var chunk = chunks.next();
    if (chunk != null) {
      return withSpace(List.of(chunk));
    }
    var group = replica.queue().takeGroup();
    if (!group.isEmpty() && group.getFirst().draft() instanceof ReplicaWriteRequest.Conditional) {
      resolve(group);
      return List.of();
    }
    return batch(group);
  }

  private List<PendingUpdate> batch(List<PendingUpdate> group) {
    return withSpace(group.size() == 1 ? List.of(firstChunk(group.getFirst())) : group);
  }

  /** Splits an oversized update and returns its first chunk; returns a small one unchanged. */
  private PendingUpdate firstChunk(PendingUpdate update) {
    var started = update.startedAt(time.millis());
    var id = update.terms().id();
    if (started.bytes() > UpdateQueue.MAX_GROUP_BYTES && id != null) {
      var first =
          replica.writes().receipts(id.request()).stream()
              .filter(known -> known.id().matches(id))
              .findFirst();
      if (first.isPresent()) {
        return started.resolvedTo(
            new ReplicaWriteRequest.Resolved(ReplicaWriteRequest.NO_OP, first.get().effect()));
      }
    }
    return chunks.begin(started, UpdateQueue.MAX_GROUP_BYTES);
  }

  private void resolve(List<PendingUpdate> group) {
    long now = time.millis();
    var started =
        group.stream()
            .map(update -> update.startedAt(now))
            .filter(PendingUpdate::checkMayBegin)
            .toList();
    resolving = started;
    if (started.isEmpty()) {
      wakeIfPending();
      return;
    }
    worker.resolveAfterPending(
        started,
        () ->
            onResolution.accept(
                new Resolution(
                    started,
                    started.stream().flatMap(update -> resolve(update).stream()).toList())));
  }

  /** Evaluates the update's condition, if it has one. Fails the update if that throws. */
  private Optional<PendingUpdate> resolve(PendingUpdate update) {
    if (!(update.draft() instanceof ReplicaWriteRequest.Conditional(var resolve, _))) {
      return Optional.of(update);
    }
    try (var scratch = replica.backlog().openScratch()) {
      var resolved =
          update.resolvedTo(worker.readOnCallingThread(view -> resolve.apply(view, scratch)));
      replica.backlog().hold(replica.id().collection(), resolved.heapBytes(), update.applied());
      return Optional.of(resolved);
    } catch (RuntimeException e) {
      update.fail(e);
      return Optional.empty();
    }
  }

  /**
   * Returns the updates to log after a resolution: its own, or the next ones if all have failed.
   */
  List<PendingUpdate> resolved(Resolution resolution) {
    if (!resolution.group().equals(resolving)) {
      return next(); // the group was failed when the actor restarted
    }
    resolving = List.of();
    var updates =
        resolution.updates().stream().filter(update -> !update.applied().isDone()).toList();
    return updates.isEmpty() ? next() : batch(updates);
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
   * Fails the updates that are partly logged or being resolved. Called when the actor stops or
   * restarts.
   */
  void abort(Rejection why) {
    chunks.fail(why);
    resolving.forEach(update -> update.fail(why));
  }

  /** Notifies the replica's actor if more updates are queued. Called after each WAL batch. */
  void wakeIfPending() {
    if (replica.queue().hasMore() || !chunks.isEmpty()) {
      wake.run();
    }
  }
}
