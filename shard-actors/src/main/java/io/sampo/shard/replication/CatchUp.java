package io.sampo.shard.replication;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.Draft;
import io.sampo.shard.model.Missing;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Fetches from another replica's WAL the operations that the local replica is missing. Operations
 * commute, so writes continue meanwhile. Idempotent and thread-safe.
 */
public final class CatchUp {
  /** Batch size: a few seconds of a busy shard's writes, and a small part of the heap. */
  private static final long PORTION_BYTES = 8L << 20;

  private static final Duration LONGEST_PORTION = Duration.ofSeconds(20);

  private final ReplicaRegistry replicas;
  private final ReplicaSets sets;
  private final ReplicaClient client;
  private final KeyedQueue<Way> turns = new KeyedQueue<>();

  /**
   * A source and replica pair. Catch-ups of one pair are serialized, because concurrent ones would
   * fetch the same operations.
   */
  private record Way(PeerId source, ReplicaId replica) {}

  public CatchUp(ReplicaRegistry replicas, ReplicaSets sets, ReplicaClient client) {
    this.replicas = replicas;
    this.sets = sets;
    this.client = client;
  }

  /** The result of a catch-up. */
  public sealed interface Result {
    /**
     * The local replica has applied all operations that the source had at the last request.
     *
     * @param yours the local replica's state as the source peer sees it
     */
    record Even(long operations, Optional<ReplicaState> yours) implements Result {}

    /**
     * The source's WAL no longer has all missing operations, or they include points of other
     * shards. A full copy is needed.
     *
     * @param yours the local replica's state as the source peer sees it
     */
    record GivenUp(Optional<ReplicaState> yours) implements Result {}

    /** This peer cannot log the operations, for example because its disk is full. */
    record NotTaken(Refusal why) implements Result {}
  }

  /** Catches up from the source, after any running catch-up from it has finished. */
  public CompletionStage<Result> from(PeerId source, ReplicaId id) {
    return turns.take(new Way(source, id), () -> portion(source, id, 0));
  }

  private CompletionStage<Result> portion(PeerId source, ReplicaId id, long taken) {
    var local = replicas.find(id).filter(ReplicaHandle::isOpen);
    if (local.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RefusedException(
              new Refusal.Precondition("no local replica of shard " + id.shard())));
    }
    return local
        .get()
        .replica()
        .thenCompose(
            now -> client.missing(source, id, now.versionVector(), PORTION_BYTES, LONGEST_PORTION))
        .thenCompose(offer -> take(source, id, local.get(), offer, taken));
  }

  private CompletionStage<Result> take(
      PeerId source, ReplicaId id, ReplicaHandle local, ReplicaClient.Offer offer, long taken) {
    return switch (offer.missing()) {
      case Missing.GivenUp() ->
          CompletableFuture.completedFuture(new Result.GivenUp(offer.yours()));
      case Missing.Operations lacking when bringsForeign(source, id, lacking) ->
          CompletableFuture.completedFuture(new Result.GivenUp(offer.yours()));
      case Missing.Operations(var operations, var more) -> {
        List<CompletableFuture<Long>> logged =
            operations.stream()
                .map(
                    operation ->
                        local
                            .submit(new Draft.Copied(operation.stamp(), operation.update()), false)
                            .here()
                            .logged()
                            .toCompletableFuture())
                .toList();
        long sum = taken + operations.size();
        yield CompletableFuture.allOf(logged.toArray(CompletableFuture[]::new))
            .handle((_, failure) -> Optional.ofNullable(failure))
            .thenCompose(
                failure ->
                    failure.isPresent()
                        ? CompletableFuture.completedFuture(notTaken(failure.get()))
                        : more
                            ? portion(source, id, sum)
                            : local.settled().thenApply(_ -> new Result.Even(sum, offer.yours())));
      }
    };
  }

  /**
   * Returns true if an out-of-sync source offers points that now belong to other shards. Resharding
   * does not wait for such a replica, so applying them would duplicate points that have moved.
   */
  private boolean bringsForeign(PeerId source, ReplicaId id, Missing.Operations lacking) {
    var state = sets.of(id).states().get(source);
    return (state == null || !state.isUpdateTruth())
        && lacking.operations().stream()
            .flatMap(taken -> created(taken.update()))
            .anyMatch(sets.foreign(id));
  }

  /** Returns the ids of the points that the operation may create. */
  private static Stream<PointId> created(UpdateOperation update) {
    if (update instanceof UpdateOperation.Upsert(var points)) {
      return points.stream().map(Point::id);
    }
    return update instanceof UpdateOperation.MergePoints(var states)
        ? states.stream().filter(state -> state.stamps().alive()).map(PointState::id)
        : Stream.empty();
  }

  private static Result notTaken(Throwable failure) {
    var cause = Failures.cause(failure);
    return new Result.NotTaken(
        cause instanceof RefusedException refused
            ? refused.refusal()
            : new Refusal.Internal(String.valueOf(cause)));
  }
}
