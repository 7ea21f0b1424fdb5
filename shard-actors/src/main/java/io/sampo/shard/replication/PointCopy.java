package io.sampo.shard.replication;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.Draft;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointStamps;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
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
 * Takes over all points of another replica, with the stamps they have there. They are merged, so
 * that writes which come meanwhile are not lost. Done in steps of some seconds; what was done is
 * remembered between them. Any thread.
 */
public final class PointCopy {
  /** Points per page: about a megabyte of usual vectors. */
  private static final int PAGE = 500;

  private static final Duration LONGEST_STEP = Duration.ofSeconds(10);
  private static final Duration LONGEST_PAGE = Duration.ofSeconds(20);

  private final ReplicaRegistry replicas;
  private final ReplicaSets sets;
  private final ReplicaClient client;
  private final LongSupplier nanoTime;
  private final Executor executor;
  private final Map<Way, Progress> progress = new ConcurrentHashMap<>();

  /** The last transfer by which a replica got all points of another one. */
  private final Map<Way, Long> done = new ConcurrentHashMap<>();

  /** A second one that empties the replica would undo what the first has done. */
  private final KeyedQueue<ReplicaId> turns = new KeyedQueue<>();

  private record Way(PeerId source, ReplicaId replica) {}

  /**
   * How far it has come.
   *
   * @param after the last id that was taken over
   */
  private record Progress(long transfer, ReplicaClient.Holding holding, @Nullable PointId after) {}

  /**
   * None has begun.
   *
   * @param executor may read points
   */
  public PointCopy(
      ReplicaRegistry replicas,
      ReplicaSets sets,
      ReplicaClient client,
      LongSupplier nanoTime,
      Executor executor) {
    this.executor = executor;
    this.replicas = replicas;
    this.sets = sets;
    this.client = client;
    this.nanoTime = nanoTime;
  }

  /**
   * Makes this peer's replica what the source is: it is emptied, gets the vector names and payload
   * indexes that the collection has now, and then takes over points for some seconds. May be asked
   * for again when it is done: a coordinator that has moved does not know that, or an answer was
   * lost.
   *
   * @param transfer a number that is the same in all steps, and larger in later transfers
   * @return whether that was all
   */
  public CompletionStage<Boolean> from(PeerId source, ReplicaId id, long transfer) {
    return turns.take(id, () -> step(source, id, transfer, false));
  }

  /**
   * The same for a replica that is complete and keeps what it has: it takes over what the source
   * knows besides, before that one is emptied. Points that belong to other shards are left out.
   *
   * @param transfer the number of an agreement by which the source is not complete; a peer that
   *     knows less might take points for foreign that have come to this shard since
   */
  public CompletionStage<Boolean> join(PeerId source, ReplicaId id, long transfer) {
    return sets.awaitAgreement(transfer, LONGEST_STEP)
        .thenCompose(_ -> turns.take(id, () -> step(source, id, transfer, true)));
  }

  private CompletionStage<Boolean> step(
      PeerId source, ReplicaId id, long transfer, boolean complete) {
    var way = new Way(source, id);
    if (done.getOrDefault(way, 0L) == transfer) {
      return CompletableFuture.completedFuture(true);
    }
    var local = replicas.find(id).filter(ReplicaHandle::isOpen);
    if (local.isEmpty()) {
      return refuse("no local replica of shard " + id.shard());
    }
    long untilNanos = nanoTime.getAsLong() + LONGEST_STEP.toNanos();
    var step = new Step(source, id, transfer, complete, local.get(), untilNanos);
    var before = progress.get(way);
    return before != null && before.transfer() == transfer
        ? step.pages(before)
        : step.begin().thenCompose(step::pages);
  }

  private static <T> CompletionStage<T> refuse(String why) {
    return CompletableFuture.failedFuture(new RefusedException(new Refusal.Precondition(why)));
  }

  private final class Step {
    private final PeerId source;
    private final ReplicaId id;
    private final long transfer;
    private final boolean complete;
    private final ReplicaHandle local;
    private final long untilNanos;

    Step(
        PeerId source,
        ReplicaId id,
        long transfer,
        boolean complete,
        ReplicaHandle local,
        long untilNanos) {
      this.complete = complete;
      this.transfer = transfer;
      this.source = source;
      this.id = id;
      this.local = local;
      this.untilNanos = untilNanos;
    }

    CompletionStage<Progress> begin() {
      return client
          .holding(source, id, LONGEST_PAGE)
          .thenCompose(
              holding ->
                  (complete ? CompletableFuture.completedFuture(null) : empty())
                      .thenApply(_ -> remember(new Progress(transfer, holding, null))));
    }

    /** Without points, with the vectors that the source's points may have, and all indexes. */
    private CompletionStage<?> empty() {
      var done = apply(new UpdateOperation.Reset());
      for (var vector : sets.vectors(id).entrySet()) {
        var name = vector.getKey();
        if (!name.isEmpty()) { // the unnamed one is never added or taken away
          done =
              done.thenCompose(_ -> apply(new UpdateOperation.DeleteVectorName(name)))
                  .thenCompose(
                      _ -> apply(new UpdateOperation.CreateVectorName(name, vector.getValue())));
        }
      }
      for (var index : sets.indexes(id).entrySet()) {
        var field = JsonPath.of(index.getKey());
        done =
            done.thenCompose(
                _ -> apply(new UpdateOperation.CreateFieldIndex(field, index.getValue())));
      }
      return done;
    }

    /** Whoever asks may have gone on meanwhile, and the replica be complete in another way. */
    private CompletionStage<Long> apply(UpdateOperation operation) {
      if (!complete && !sets.isFilledBy(id, transfer)) {
        return refuse("transfer " + transfer + " is over");
      }
      return local.submit(new Draft.Local(operation), true).here().applied();
    }

    private Progress remember(Progress now) {
      progress.put(new Way(source, id), now);
      return now;
    }

    CompletionStage<Boolean> pages(Progress now) {
      return page(now).thenCompose(points -> take(now, points));
    }

    private CompletionStage<List<PointState>> page(Progress now) {
      return client
          .page(source, id, now.after(), PAGE, LONGEST_PAGE)
          .thenApply(ReplicaClient.Page::points);
    }

    /** The source reads the next page while this one is written here. */
    private CompletionStage<Boolean> take(Progress before, List<PointState> points) {
      if (points.isEmpty()) {
        return end(before);
      }
      var now = new Progress(transfer, before.holding(), points.getLast().id());
      var merged = merge(points).thenApply(_ -> remember(now));
      if (nanoTime.getAsLong() - untilNanos > 0) {
        return merged.thenApply(_ -> false);
      }
      var next = page(now);
      return merged.thenCompose(_ -> next).thenCompose(more -> take(now, more));
    }

    private CompletionStage<?> merge(List<PointState> points) {
      return complete
          ? CompletableFuture.supplyAsync(() -> news(points), executor)
              .thenCompose(
                  news ->
                      news.isEmpty()
                          ? CompletableFuture.completedFuture(null)
                          : apply(new UpdateOperation.MergePoints(news)))
          : apply(new UpdateOperation.MergePoints(points));
    }

    /** Those that say more than is known here; most are the same. */
    private List<PointState> news(List<PointState> points) {
      var ids = points.stream().map(PointState::id).collect(Collectors.toUnmodifiableSet());
      var here =
          local
              .data()
              .readHere(
                  new ShardRead.States(null, points.size(), Filter.must(new Condition.HasId(ids))),
                  Deadline.in("Transfer", LONGEST_PAGE))
              .stream()
              .collect(Collectors.toMap(PointState::id, PointState::stamps));
      var foreign = sets.foreign(id);
      return points.stream()
          .filter(point -> !(point.stamps().alive() && foreign.test(point.id())))
          .filter(
              point -> {
                var known = here.getOrDefault(point.id(), PointStamps.UNKNOWN);
                return !known.joined(point.stamps()).equals(known);
              })
          .toList();
    }

    private CompletionStage<Boolean> end(Progress now) {
      return local
          .adopt(now.holding().versionVector(), now.holding().latestHlt())
          .thenApply(
              _ -> {
                progress.remove(new Way(source, id));
                done.put(new Way(source, id), now.transfer());
                return true;
              });
    }
  }
}
