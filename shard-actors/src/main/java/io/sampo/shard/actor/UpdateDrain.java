package io.sampo.shard.actor;

import io.sampo.shard.model.Draft;
import io.sampo.shard.port.DiskSpace;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.LocalView;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Selects the next updates to log from the queue. A conditional update is first resolved against
 * all earlier operations, and blocks the queue meanwhile. A large update is logged in chunks, as
 * fast as the worker applies them. Updates that do not fit on the disk are rejected. Confined to
 * the replica's actor.
 */
final class UpdateDrain {

  /** The result of resolving a conditional update: an operation or an error. */
  record Resolution(PendingUpdate update, @Nullable UpdateOperation to, @Nullable Throwable why) {}

  private final LocalReplica replica;
  private final ApplyWorker worker;
  private final DiskSpace space;
  private final Runnable wake;
  private final Consumer<Resolution> onResolution;
  private final UpdatePieces pieces = new UpdatePieces();
  private @Nullable PendingUpdate resolving;

  /**
   * @param wake makes the actor poll again; called from any thread
   * @param onResolution called on the worker's thread
   */
  UpdateDrain(
      LocalReplica replica, DiskSpace space, Runnable wake, Consumer<Resolution> onResolution) {
    this.replica = replica;
    this.worker = replica.worker();
    this.space = space;
    this.wake = wake;
    this.onResolution = onResolution;
  }

  /** Resets the state when the actor starts or restarts. */
  void begin() {
    resolving = null;
  }

  /** Returns the updates to log now, which may be none. */
  List<PendingUpdate> next() {
    if (resolving != null || (!pieces.isEmpty() && !worker.hasRoom(wake))) {
      return List.of();
    }
    var piece = pieces.next();
    if (piece != null) {
      return withSpace(List.of(piece));
    }
    var group = replica.queue().takeGroup();
    if (!group.isEmpty() && group.getFirst().draft() instanceof Draft.Conditional(var resolve)) {
      resolve(group.getFirst(), resolve);
      return List.of();
    }
    return withSpace(group.size() == 1 ? List.of(firstPiece(group.getFirst())) : group);
  }

  /**
   * Splits an oversized update and returns its first chunk. A group of several updates is never
   * oversized.
   */
  private PendingUpdate firstPiece(PendingUpdate update) {
    return pieces.begin(update, UpdateQueue.MAX_GROUP_BYTES);
  }

  private void resolve(
      PendingUpdate update, BiFunction<LocalView, Reservation, UpdateOperation> resolve) {
    resolving = update;
    worker.afterwards(
        () -> {
          try (var scratch = replica.backlog().openScratch()) {
            var operation = worker.resolveHere(view -> resolve.apply(view, scratch));
            long bytes = update.resolvedTo(new Draft.Resolved(operation)).heapBytes();
            replica.backlog().hold(replica.id().collection(), bytes, update.applied());
            onResolution.accept(new Resolution(update, operation, null));
          } catch (RuntimeException e) {
            onResolution.accept(new Resolution(update, null, e));
          }
        });
  }

  /**
   * Returns the updates to log after a resolution: the resolved one or, if it failed, the next
   * ones.
   */
  List<PendingUpdate> resolved(Resolution resolution) {
    if (resolution.update().applied().isDone()) {
      return next(); // an earlier incarnation of the actor failed it
    }
    resolving = null;
    if (resolution.to() == null) {
      var why = resolution.why();
      resolution.update().fail(why == null ? new IllegalStateException("not resolved") : why);
      return next();
    }
    var update = resolution.update().resolvedTo(new Draft.Resolved(resolution.to()));
    return withSpace(List.of(firstPiece(update)));
  }

  /** Returns the group if it fits on the disk. Otherwise fails all its updates and returns none. */
  private List<PendingUpdate> withSpace(List<PendingUpdate> group) {
    if (group.isEmpty()
        || space.availableBytes() >= group.stream().mapToLong(PendingUpdate::appliedBytes).sum()) {
      return group;
    }
    if (group.stream().anyMatch(update -> update.draft() instanceof Draft.Copied)) {
      replica.lacks();
    }
    var full = new Refusal.InsufficientStorage("no disk space is left to log the update");
    group.forEach(update -> update.fail(full));
    goOn();
    return List.of();
  }

  /** Fails the partly logged or resolving update, when the actor stops or restarts. */
  void giveUp(Refusal why) {
    pieces.fail(why);
    if (resolving != null) {
      resolving.fail(why);
    }
  }

  /** Wakes the actor after a group is finished, if more updates are waiting. */
  void goOn() {
    if (replica.queue().hasMore() || !pieces.isEmpty()) {
      wake.run();
    }
  }
}
