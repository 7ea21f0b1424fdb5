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
 * The way of updates out of the queue. Gives the next ones to log. A conditional one is resolved
 * first, when the worker has applied all before it, and nothing is given meanwhile; a large one is
 * given in pieces, as fast as the worker applies them; what the disk has no room for is refused. Of
 * the replica's actor.
 */
final class UpdateDrain {

  /** What became of a conditional update: the operation, or why there is none. */
  record Resolution(PendingUpdate update, @Nullable UpdateOperation to, @Nullable Throwable why) {}

  private final LocalReplica replica;
  private final ApplyWorker worker;
  private final DiskSpace space;
  private final Runnable wake;
  private final Consumer<Resolution> onResolution;
  private final UpdatePieces pieces = new UpdatePieces();
  private @Nullable PendingUpdate resolving;

  /**
   * The drain of that replica's queue.
   *
   * @param wake has the actor look again; any thread
   * @param onResolution told on the worker's thread
   */
  UpdateDrain(
      LocalReplica replica, DiskSpace space, Runnable wake, Consumer<Resolution> onResolution) {
    this.replica = replica;
    this.worker = replica.worker();
    this.space = space;
    this.wake = wake;
    this.onResolution = onResolution;
  }

  /** The actor begins to live: what a life before has begun is its own. */
  void begin() {
    resolving = null;
  }

  /** The updates that are to be logged now; none if none wait or are ready. */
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

  /** A group of several is never too large. */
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

  /** The updates that are to be logged after that: the resolved one, or, if it failed, the next. */
  List<PendingUpdate> resolved(Resolution resolution) {
    if (resolution.update().applied().isDone()) {
      return next(); // an earlier life of the actor gave it up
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

  /** All of the group, or none, refused, while the disk has no room for it. */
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

  /** The actor ends or begins anew: what an update still lacks is not logged. */
  void giveUp(Refusal why) {
    pieces.fail(why);
    if (resolving != null) {
      resolving.fail(why);
    }
  }

  /** A group is done with; if more wait, the actor is to look again. */
  void goOn() {
    if (replica.queue().hasMore() || !pieces.isEmpty()) {
      wake.run();
    }
  }
}
