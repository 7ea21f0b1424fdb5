package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Fetches the operations that the local replica lacks from the WAL of another replica, the
/// *source*. Operations commute, so writes continue meanwhile. Idempotent and thread-safe.
///
/// ## Terms
///
/// - A *removed* source is one that the catalog no longer lists, after a move or a drop.
/// - A *foreign* point is one that a resharding has given to another shard.
/// - An *orphan* is a conditional update of an earlier epoch that only out-of-sync replicas have.
///   No client was told of it, and later conditions have not seen it.
/// - A *full copy* replaces or merges all points of a replica. It is the caller's task.
///
/// ## Steps
///
/// 1. Before an in-sync replica fetches from a removed source, it fetches from the other in-sync
///    replicas, because only they deliver that source's operations with all their receipts.
/// 2. The replica sends its version vector. The source returns a batch of the operations that are
///    not in it, in the order of its WAL.
/// 3. Nothing is merged from an earlier incarnation, nor from an out-of-sync source of a
///    linearizable shard. Such a source fails the catch-up, unless it is out of sync and the
///    replica is in sync: the replica then needs nothing from it.
/// 4. The replica logs the batch. If it is in sync and the source is not, the {@link
///    ReceiptRevoker} first revokes the results that only a deposed leader has given.
/// 5. Steps 2 to 4 repeat while the source has more. The catch-up then waits until all is applied.
///    A batch with orphans ends it, and leaves those to the {@link ConditionReverter}.
///
/// ## When the WAL does not suffice
///
/// Each of these ends the catch-up with {@link Result.WalTruncated}:
///
/// | case | why only a full copy helps |
/// |---|---|
/// | The source's WAL lacks a missing operation. | Only its points still have the effect. |
/// | An out-of-sync source's batch creates a foreign point. | Two shards would have that point. |
/// | The replica is in Recovery, and stores a foreign point. | No WAL has that point's deletion. |
/// | A linearizable replica that gets no writes is ahead of the source. | Logging undoes nothing. |
///
/// ## Invariants
///
/// - An operation keeps its stamp. So a replica logs it once, from however many sources it comes.
/// - A batch has only operations that the replica lacked, and at least one if more follow. So every
///   repetition makes progress.
/// - One fetch runs at a time for each replica and source. A caller's fetch starts after its call,
///   and so covers all that the source had by then.
///
/// See `docs/contributing/protocols.md#stale-replicas` and
/// `docs/contributing/protocols.md#replica-recovery` for its main callers.
public final class WalCatchUp {
  /**
   * The size of one batch of fetched WAL operations. It holds a few seconds of writes to a busy
   * shard, and uses little heap.
   */
  private static final long BATCH_BYTES = 8L << 20;

  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(50);

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final ReplicaClient client;
  private final PerKeyTaskQueue<SourceAndReplica> taskQueue = new PerKeyTaskQueue<>();

  private record SourceAndReplica(PeerId source, ReplicaId replica) {}

  public WalCatchUp(ReplicaRegistry replicas, ReplicaSetTracker sets, ReplicaClient client) {
    this.replicas = replicas;
    this.sets = sets;
    this.client = client;
  }

  public sealed interface Result {
    /**
     * The local replica has applied all operations that the source had at the last request.
     *
     * @param yours the local replica's state as the source peer sees it
     */
    record CaughtUp(long operations, Optional<ReplicaState> yours) implements Result {}

    /**
     * The WAL does not suffice, so a full copy is needed.
     *
     * @param yours the local replica's state as the source peer sees it
     */
    record WalTruncated(Optional<ReplicaState> yours) implements Result {}

    /** The replica has not logged these orphans, and the source may have more operations. */
    record Orphans(List<OperationLogged> operations, Optional<ReplicaState> yours)
        implements Result {}

    /** This peer cannot log the operations, for example because its disk is full. */
    record LogFailed(Rejection rejection) implements Result {}
  }

  /**
   * Fetches missing operations from the source's WAL. If a catch-up from the same source is
   * running, waits for it first.
   */
  public CompletionStage<Result> from(PeerId source, ReplicaId id) {
    return from(source, id, Long.MAX_VALUE);
  }

  /**
   * Like {@link #from(PeerId, ReplicaId)}, for a new leader that has not begun to serve.
   *
   * @param lastEpoch the epoch that it takes over, whose operations are no orphans yet
   */
  CompletionStage<Result> from(PeerId source, ReplicaId id, long lastEpoch) {
    var set = sets.of(id);
    if (set.states().containsKey(source) || !set.isInSync(set.self())) {
      return fetch(source, id, lastEpoch);
    }
    return Futures.all(
            set.othersInSync().stream()
                .map(peer -> fetch(peer, id, lastEpoch).handle((_, _) -> true)))
        .thenCompose(_ -> fetch(source, id, lastEpoch));
  }

  private CompletionStage<Result> fetch(PeerId source, ReplicaId id, long lastEpoch) {
    return taskQueue.take(
        new SourceAndReplica(source, id), () -> fetchBatch(source, id, lastEpoch, 0));
  }

  private CompletionStage<Result> fetchBatch(
      PeerId source, ReplicaId id, long lastEpoch, long taken) {
    var local = replicas.findOpen(id).orElse(null);
    if (local == null) {
      return RejectedException.failed(Rejection.Precondition.noLocalReplica(id.shard()));
    }
    return local
        .log()
        .position()
        .thenCompose(now -> request(source, id, now.versionVector()))
        .thenCompose(offer ->
            offer.missing() instanceof WalDelta.Operations(var operations, _)
                    && !operations.isEmpty()
                ? local.files().whileOpen(() -> take(source, id, local, offer, lastEpoch, taken))
                : take(source, id, local, offer, lastEpoch, taken));
  }

  private CompletionStage<ReplicaClient.DeltaResponse> request(
      PeerId source, ReplicaId id, VersionVector known) {
    return client
        .missing(source, id, known, BATCH_BYTES, BATCH_TIMEOUT)
        .thenApply(offer -> {
          if (offer.missing() instanceof WalDelta.Operations(var operations, var more)) {
            assert !more || !operations.isEmpty() : "an empty batch would be requested for ever";
            assert operations.stream().noneMatch(operation -> known.has(operation.stamp()))
                : "peer " + source + " has sent an operation that the replica has";
          }
          return offer;
        });
  }

  private CompletionStage<Result> take(
      PeerId source,
      ReplicaId id,
      ReplicaHandle local,
      ReplicaClient.DeltaResponse offer,
      long lastEpoch,
      long taken) {
    BooleanSupplier accepts = () -> sets.acceptsCopy(id, source, offer.index());
    if (!accepts.getAsBoolean()) {
      return skip(source, id, offer);
    }
    var terms = WriteTerms.when(accepts);
    return switch (offer.missing()) {
      case WalDelta.Truncated() ->
          CompletableFuture.completedFuture(new Result.WalTruncated(offer.yours()));
      case WalDelta.Operations lacking when hasForeignPoints(source, id, lacking) ->
          CompletableFuture.completedFuture(new Result.WalTruncated(offer.yours()));
      case WalDelta.Operations(var all, var more) -> {
        Predicate<OperationLogged> isOrphan =
            operation -> isOrphan(source, id, operation, lastEpoch);
        var byOrphan = all.stream().collect(Collectors.partitioningBy(isOrphan));
        var orphans = Objects.requireNonNull(byOrphan.get(true));
        var operations = Objects.requireNonNull(byOrphan.get(false));
        // The replica logs in the order of submission, so the revocations precede the operations.
        var _ = ReceiptRevoker.revokeUnknown(local.writes(), deposed(source, id, operations));
        var logged = new ArrayList<CompletionStage<Long>>();
        for (var operation : operations) {
          var copy = new ReplicaWriteRequest.Copied(operation.stamp(), operation.update());
          var ownTerms =
              terms.and(() -> !isOrphan.test(operation)).withTag(tag(source, id, operation));
          logged.add(local.writes().log(copy, ownTerms));
        }
        long sum = taken + operations.size();
        yield Futures.all(logged)
            .handle((_, failure) -> Optional.ofNullable(failure))
            .thenCompose(failure -> {
              if (failure.isPresent()) {
                return CompletableFuture.completedFuture(logFailed(failure.get()));
              }
              if (!orphans.isEmpty()) {
                return local
                    .log()
                    .settled()
                    .thenApply(_ -> new Result.Orphans(orphans, offer.yours()));
              }
              return more
                  ? fetchBatch(source, id, lastEpoch, sum)
                  : finish(id, local, new Result.CaughtUp(sum, offer.yours()))
                      .thenCompose(result -> checkDivergence(source, id, local, result));
            });
      }
    };
  }

  private boolean isOrphan(PeerId source, ReplicaId id, OperationLogged operation, long lastEpoch) {
    var set = sets.of(id);
    return operation.isCondition()
        && operation.tag().epoch() < Math.min(lastEpoch, set.leader().epoch())
        && !set.isInSync(source)
        && sets.fences();
  }

  /** Returns the receipts of the operations that only a deposed or out-of-sync leader has. */
  private List<Receipt> deposed(PeerId source, ReplicaId id, List<OperationLogged> operations) {
    var set = sets.of(id);
    return !set.isInSync(set.self()) || set.isInSync(source)
        ? List.of()
        : operations.stream()
            .flatMap(operation ->
                tag(source, id, operation).receipts().stream()
                    .filter(receipt ->
                        receipt.effect().changed() == null
                            ? operation.stamp().peer().equals(source)
                            : operation.tag().epoch() < set.leader().epoch()))
            .toList();
  }

  /**
   * Returns the tag to log with a fetched operation. A removed replica misses acknowledged writes,
   * so its timestamp may lose against one of them. Without its receipt, the pending retry of a
   * plain write overrides that attempt instead of standing for it.
   */
  private WriteTag tag(PeerId source, ReplicaId id, OperationLogged operation) {
    var tag = operation.tag();
    return operation.stamp().peer().equals(source) && !sets.of(id).states().containsKey(source)
        ? tag.withReceipts(
            tag.receipts().stream()
                .filter(receipt ->
                    receipt.id().request().hasKey() || receipt.effect().changed() != null)
                .toList())
        : tag;
  }

  /**
   * Ends a catch-up from a source whose operations must not be merged. An in-sync replica needs
   * nothing from a source that is out of sync. Otherwise one of the two has outdated metadata.
   */
  private CompletionStage<Result> skip(
      PeerId source, ReplicaId id, ReplicaClient.DeltaResponse offer) {
    var set = sets.of(id);
    return set.isInSync(set.self()) && !set.isInSync(source)
        ? CompletableFuture.completedFuture(new Result.CaughtUp(0, offer.yours()))
        : RejectedException.failed(
            new Rejection.Precondition(
                "the replica of shard %s on peer %s is outdated".formatted(id.shard(), source)));
  }

  /**
   * Demands a full copy for a recovering replica of a linearizable shard if it has operations that
   * the source lacks. They were never acknowledged, and only a copy removes their effects.
   */
  private CompletionStage<Result> checkDivergence(
      PeerId source, ReplicaId id, ReplicaHandle local, Result result) {
    var set = sets.of(id);
    if (!set.settings().isLinearizable()
        || set.receivers().contains(set.self())
        || !(result instanceof Result.CaughtUp(_, var yours))) {
      return CompletableFuture.completedFuture(result);
    }
    var own = local.log().versionVector();
    return client
        .version(source, id, BATCH_TIMEOUT)
        .thenApply(theirs ->
            theirs.versionVector().covers(own) || !sets.fences()
                ? result
                : new Result.WalTruncated(yours));
  }

  /**
   * Waits until the fetched operations are applied, then checks whether a recovering replica still
   * stores points that belong to other shards. If so, it needs a full copy. Such points were
   * written while the replica was partitioned during a resharding, so no other replica's WAL
   * contains their deletion.
   */
  private CompletionStage<Result> finish(
      ReplicaId id, ReplicaHandle local, Result.CaughtUp caughtUp) {
    var foreign =
        local.state() == ReplicaState.RECOVERY
            ? sets.committed().foreignFilter(id).orElse(null)
            : null;
    if (foreign == null) {
      return local.log().settled().thenApply(_ -> caughtUp);
    }
    var strays = new ShardReadRequest.Count(foreign, true);
    return local
        .log()
        .settled()
        .thenCompose(
            _ -> local.reads().data().stored().read(strays, Deadline.in("Transfer", SCAN_TIMEOUT)))
        .thenApply(count -> count == 0 ? caughtUp : new Result.WalTruncated(caughtUp.yours()));
  }

  /**
   * Returns true if operations from an out-of-sync replica would create points that resharding has
   * moved to other shards. Applying them would duplicate those points. A resharding waits for Dead
   * replicas before it deletes the moved points, but not for removed ones.
   */
  private boolean hasForeignPoints(PeerId source, ReplicaId id, WalDelta.Operations lacking) {
    var state = sets.of(id).states().get(source);
    return (state == null || !state.mayLeadWrites())
        && lacking.operations().stream()
            .flatMap(taken -> created(taken.update()))
            .anyMatch(
                state == null
                    ? sets.committed().foreignOrLeaving(id)
                    : sets.committed().foreign(id));
  }

  /** Returns the ids of the points that the operation may create. */
  private static Stream<PointId> created(UpdateOperation update) {
    if (update instanceof UpdateOperation.Upsert(var points)) {
      return points.stream().map(Point::id);
    }
    return update instanceof UpdateOperation.MergePoints(var states)
        ? states.stream().filter(state -> state.stamps().alive()).map(ReplicatedPoint::id)
        : Stream.empty();
  }

  private static Result logFailed(Throwable failure) {
    return new Result.LogFailed(StorageException.rejectionOf(Futures.cause(failure)));
  }
}
