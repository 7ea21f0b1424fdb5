package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.shard.wal.LongOperation;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.UpdateChunkQueue;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Takes updates from the queue and forms the next batch for the WAL. A conditional update blocks
 * the queue until all earlier operations are applied and its condition is evaluated. A large update
 * is split into chunks, which are written only as fast as the engine applies them. Updates that do
 * not fit on the disk are rejected. Only the replica's actor may use this class.
 */
final class UpdateBatcher {

  /** A group, and its updates after their conditions were evaluated, without those that failed. */
  record Resolution(List<PendingUpdate> group, List<PendingUpdate> updates) {}

  static final Rejection DISK_FULL =
      new Rejection.InsufficientStorage("no disk space is left to log the update");

  /** The ranks that updates can have in the disk budget, in the order in which they stop. */
  private static final List<DiskBudget.Use> USES =
      List.of(DiskBudget.Use.UPSERT, DiskBudget.Use.REPLICATION, DiskBudget.Use.DELETION);

  /** A deletion with its tombstones takes about this many times the space of its ids. */
  private static final int DELETION_GROWTH = 4;

  /** An update whose filter takes longer is not small, and so need not overtake another. */
  private static final Duration MAX_OVERTAKING_CHECK = Duration.ofSeconds(5);

  private final LocalReplica replica;
  private final ShardEngine engine;
  private final WalApplyWorker worker;
  private final FreeDiskSpaceProvider space;
  private final InstantSource time;
  private final Runnable wake;
  private final Consumer<Resolution> onResolution;
  private final UpdateChunkQueue chunks = new UpdateChunkQueue();
  private List<PendingUpdate> resolving = List.of();
  private long roomBytes = Long.MAX_VALUE;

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
    this.engine = replica.engine();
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
    queueResolution(started);
  }

  private void queueResolution(List<PendingUpdate> group) {
    worker.resolveAfterPending(
        group,
        operation -> mayOvertake(group, operation),
        () -> {
          var indexed = whenIndexed(group);
          if (indexed.isDone()) {
            onResolution.accept(
                new Resolution(
                    group, group.stream().flatMap(update -> resolve(update).stream()).toList()));
          } else {
            indexed.thenRun(() -> queueResolution(group));
          }
        });
  }

  /** A filter must see an earlier index, because its tokenizer decides which points match. */
  private CompletableFuture<Void> whenIndexed(List<PendingUpdate> group) {
    return engine.whenIndexed(
        field -> group.stream().anyMatch(update -> update.mayUseIndex(field)));
  }

  private boolean mayOvertake(List<PendingUpdate> group, LongOperation operation) {
    try (var scratch = replica.backlog().openScratch()) {
      var deadline =
          Deadline.in("Checking the filter of an update", MAX_OVERTAKING_CHECK).reserving(scratch);
      Function<Filter, List<PointId>> matches =
          filter ->
              worker.readOnCallingThread(
                  view -> view.readSync(new ShardReadRequest.MatchingIds(filter), deadline));
      return whenIndexed(group).isDone()
          && group.stream().allMatch(update -> operation.admits(update, matches));
    } catch (RuntimeException _) {
      return false; // The update waits, and its own evaluation reports any lasting error.
    }
  }

  /** Evaluates the update's condition, if it has one. Fails the update if that throws. */
  private Optional<PendingUpdate> resolve(PendingUpdate update) {
    if (!(update.draft() instanceof ReplicaWriteRequest.Conditional(var resolve, _, _))) {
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
   * Returns the updates of a batch for which the disk budget has room, and fails the others. Each
   * rank of the budget is admitted or rejected as a whole.
   */
  private List<PendingUpdate> withSpace(List<PendingUpdate> group) {
    var admitted = group;
    for (var use : USES) {
      long bytes = 0;
      boolean isUsed = false;
      for (var update : admitted) {
        var own = update.diskUse();
        isUsed |= own == use;
        bytes += update.appliedBytes() * (own == DiskBudget.Use.DELETION ? DELETION_GROWTH : 1);
      }
      if (!isUsed) {
        continue;
      }
      roomBytes = space.claim(use, bytes);
      if (roomBytes >= bytes) {
        return admitted; // the later ranks have lower floors
      }
      reject(admitted.stream().filter(update -> update.diskUse() == use).toList());
      admitted = admitted.stream().filter(update -> update.diskUse() != use).toList();
    }
    if (!group.isEmpty()) {
      wakeIfPending();
    }
    return admitted;
  }

  /** Returns the disk space that was left for the last batch. */
  long roomBytes() {
    return roomBytes;
  }

  private void reject(List<PendingUpdate> updates) {
    if (updates.stream().anyMatch(update -> update.draft() instanceof ReplicaWriteRequest.Copied)) {
      replica.reportMissedWrite();
    }
    updates.forEach(update -> update.fail(DISK_FULL));
  }

  /**
   * Fails the updates that are partly logged or being resolved. Called when the actor stops or
   * restarts.
   */
  void abort(Rejection rejection) {
    chunks.fail(rejection);
    resolving.forEach(update -> update.fail(rejection));
  }

  /** Notifies the replica's actor if more updates are queued. Called after each WAL batch. */
  void wakeIfPending() {
    if (replica.queue().hasMore() || !chunks.isEmpty()) {
      wake.run();
    }
  }
}
