package io.sampo.shard.replication;

import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.replication.ReplicationComponents.Dependencies;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection.Precondition;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies all points of another replica with their timestamps. The points are merged by
 * last-write-wins, so concurrent writes are not lost. Each call copies for about ten seconds, and
 * the next one resumes there. Thread-safe.
 */
public final class ReplicaPointCopier {
  /** Points per page: about a megabyte with typical vectors. */
  private static final int PAGE = 500;

  private static final Duration MAX_STEP_TIME = Duration.ofSeconds(10);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final ReplicaClient client;
  private final ConditionReverter reverter;
  private final LongSupplier nanoTime;
  private final Executor executor;
  private final Map<SourceAndReplica, Progress> progress = new ConcurrentHashMap<>();

  /** The id of the last completed transfer of each source and replica pair. */
  private final Map<SourceAndReplica, Long> done = new ConcurrentHashMap<>();

  /**
   * Serializes the copy steps of each replica. A copy starts by emptying the replica, so two
   * concurrent copies would delete each other's points.
   */
  private final PerKeyTaskQueue<ReplicaId> taskQueue = new PerKeyTaskQueue<>();

  private record SourceAndReplica(PeerId source, ReplicaId replica) {}

  /**
   * The position of a copy.
   *
   * @param target the replica that has the points copied so far; a recreated one must start over
   * @param conditions the stamps of the source's conditional updates, if its points are merged
   * @param after the last id copied
   */
  private record Progress(
      long transfer,
      WeakReference<ReplicaHandle> target,
      ReplicaClient.ReplicaVersion holding,
      List<Stamp> conditions,
      @Nullable PointId after) {}

  ReplicaPointCopier(
      ReplicaSetTracker sets, ConditionReverter reverter, Dependencies dependencies) {
    this.sets = sets;
    this.reverter = reverter;
    this.replicas = dependencies.replicas();
    this.client = dependencies.client();
    this.nanoTime = dependencies.scheduler()::nanoTime;
    this.executor = dependencies.executor();
  }

  /**
   * Runs one step of replacing the local replica with a copy of the source. The first step empties
   * it and creates the collection's current vector names and payload indexes. Idempotent, because a
   * new coordinator or a lost response may repeat the request.
   *
   * @param transfer an id that is the same in all steps and larger in later transfers
   * @return whether the copy is complete
   */
  public CompletionStage<Boolean> from(PeerId source, ReplicaId id, long transfer) {
    return taskQueue.take(id, () -> step(source, id, transfer, false));
  }

  /**
   * Merges the next pages of the source's points into the in-sync local replica, and returns true
   * when none remain. This preserves writes that only the source has, before its recovery erases
   * them. Points that belong to other shards are skipped, and {@linkplain ConditionReverter
   * orphans} change nothing.
   *
   * @param transfer the index of a metadata change at which the source is out of sync; with older
   *     metadata, this peer might skip points that now belong to this shard
   */
  public CompletionStage<Boolean> join(PeerId source, ReplicaId id, long transfer) {
    return sets.awaitCommit(transfer, MAX_STEP_TIME)
        .thenCompose(_ -> taskQueue.take(id, () -> step(source, id, transfer, true)));
  }

  private CompletionStage<Boolean> step(
      PeerId source, ReplicaId id, long transfer, boolean complete) {
    var key = new SourceAndReplica(source, id);
    if (done.getOrDefault(key, 0L) == transfer) {
      return CompletableFuture.completedFuture(true);
    }
    var local = replicas.findOpen(id);
    if (local.isEmpty()) {
      return RejectedException.failed(Precondition.noLocalReplica(id.shard()));
    }
    var step = new Step(source, id, transfer, complete, local.get());
    var before = progress.get(key);
    return step.fence
        .awaitSource(client, source, PAGE_TIMEOUT)
        .thenCompose(_ ->
            before != null && before.transfer() == transfer && before.target().refersTo(local.get())
                ? step.pages(before)
                : step.begin().thenCompose(step::pages));
  }

  private final class Step {
    private final PeerId source;
    private final ReplicaId id;
    private final long transfer;
    private final boolean complete;
    private final ReplicaHandle local;
    private final long untilNanos;
    private final DeletedVectorFence fence;

    Step(PeerId source, ReplicaId id, long transfer, boolean complete, ReplicaHandle local) {
      this.complete = complete;
      this.transfer = transfer;
      this.source = source;
      this.id = id;
      this.local = local;
      this.untilNanos = nanoTime.getAsLong() + MAX_STEP_TIME.toNanos();
      this.fence = new DeletedVectorFence(replicas.schemas(), id);
    }

    CompletionStage<Progress> begin() {
      var target = new WeakReference<>(local);
      return client
          .version(source, id, PAGE_TIMEOUT)
          .thenCompose(holding ->
              (complete
                      ? client.receipts(source, id, PAGE_TIMEOUT)
                      : empty().thenApply(_ -> Receipts.NONE))
                  .thenApply(receipts ->
                      remember(
                          new Progress(transfer, target, holding, receipts.conditions(), null))));
    }

    /** Deletes all points. */
    private CompletionStage<?> empty() {
      return replicas.prepareEmptying(id).thenCompose(_ -> apply(new UpdateOperation.Reset()));
    }

    /** Applies an operation to the local replica only. Fails if the transfer has ended. */
    private CompletionStage<Long> apply(UpdateOperation operation) {
      if (!complete && !sets.isFilledBy(id, transfer)) {
        return RejectedException.failed(new Precondition("transfer " + transfer + " is over"));
      }
      return local.writes().apply(new ReplicaWriteRequest.Local(operation), fence.terms());
    }

    private boolean accepts(Progress now) {
      return sets.acceptsCopy(id, source, now.holding().index());
    }

    private Progress remember(Progress now) {
      progress.put(new SourceAndReplica(source, id), now);
      return now;
    }

    CompletionStage<Boolean> pages(Progress now) {
      if (!accepts(now)) {
        return complete
            ? CompletableFuture.completedFuture(true)
            : RejectedException.failed(new Precondition("the source's replica is outdated"));
      }
      return page(now).thenCompose(points -> take(now, points));
    }

    private CompletionStage<List<ReplicatedPoint>> page(Progress now) {
      return client.page(source, id, now.after(), PAGE, PAGE_TIMEOUT);
    }

    /**
     * Merges a page of points, then fetches and merges more pages until the time limit. Returns
     * true if all pages have been copied.
     */
    private CompletionStage<Boolean> take(Progress before, List<ReplicatedPoint> points) {
      if (!accepts(before)) {
        return pages(before);
      }
      if (points.isEmpty()) {
        return end(before);
      }
      var last = points.getLast().id();
      var now =
          new Progress(transfer, before.target(), before.holding(), before.conditions(), last);
      var merged = merge(now.conditions(), points).thenApply(_ -> remember(now));
      if (nanoTime.getAsLong() - untilNanos > 0) {
        return merged.thenApply(_ -> false);
      }
      var next = page(now);
      return merged.thenCompose(_ -> next).thenCompose(more -> take(now, more));
    }

    private CompletionStage<?> merge(List<Stamp> conditions, List<ReplicatedPoint> points) {
      return complete
          ? CompletableFuture.supplyAsync(() -> withMissingWrites(points), executor)
              .thenCompose(news ->
                  news.isEmpty()
                      ? CompletableFuture.completedFuture(null)
                      : reverter
                          .revertIn(id, local, conditions, news)
                          .thenCompose(_ -> apply(new UpdateOperation.MergePoints(news))))
          : apply(new UpdateOperation.MergePoints(points));
    }

    /**
     * Selects the received points that contain a write that the local replica lacks. Usually there
     * are few.
     */
    private List<ReplicatedPoint> withMissingWrites(List<ReplicatedPoint> points) {
      var ids = points.stream().map(ReplicatedPoint::id).toList();
      var here =
          local
              .reads()
              .data()
              .readSync(
                  ShardReadRequest.ReadPointStates.of(ids), Deadline.in("Transfer", PAGE_TIMEOUT))
              .stream()
              .collect(Collectors.toMap(ReplicatedPoint::id, ReplicatedPoint::stamps));
      var foreign = sets.committed().foreign(id);
      return points.stream()
          .filter(point -> !(point.stamps().alive() && foreign.test(point.id())))
          .filter(point -> {
            var known = here.getOrDefault(point.id(), PointWriteTimestamps.UNKNOWN);
            return !known.joined(point.stamps()).equals(known);
          })
          .toList();
    }

    private CompletionStage<?> copyReceipts() {
      return client
          .receipts(source, id, PAGE_TIMEOUT)
          .thenApply(Receipts::toList)
          .thenCompose(receipts ->
              ReceiptRevoker.revokeUnknown(local.writes(), complete ? receipts : List.of())
                  .thenCompose(_ -> log(receipts)));
    }

    private CompletionStage<?> log(List<Receipt> receipts) {
      var terms = WriteTerms.NONE.withTag(new WriteTag(0, receipts));
      return receipts.isEmpty()
          ? CompletableFuture.completedFuture(null)
          : local.writes().log(new ReplicaWriteRequest.Local(ReplicaWriteRequest.NO_OP), terms);
    }

    private CompletionStage<Boolean> end(Progress now) {
      return copyReceipts()
          .thenCompose(
              _ -> local.writes().adopt(now.holding().versionVector(), now.holding().latestHlt()))
          .thenApply(_ -> {
            progress.remove(new SourceAndReplica(source, id));
            done.put(new SourceAndReplica(source, id), now.transfer());
            return true;
          });
    }
  }
}
