package io.sampo.shard.replication;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.Draft;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds replicas that hold different points although each has all operations, which {@link
 * AntiEntropy} cannot see: of each shard the complete replica of the lowest peer is compared with
 * the others when its {@link DigestSchedule} says so. What differs is joined in both, by the stamps
 * of its writes. One comparison goes on at a time.
 */
public final class DigestAntiEntropy {
  private static final Logger LOG = LoggerFactory.getLogger(DigestAntiEntropy.class);
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** Between two looks at what seems to differ; an operation that is under way arrives sooner. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  /** Every point is read: after each comparison there is a pause of so many times its length. */
  private static final int REST = 20;

  private static final Duration LONGEST_DIGEST = Duration.ofMinutes(10);
  private static final Duration LONGEST_PAGE = Duration.ofSeconds(20);
  private static final int PAGE = 500;
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final Dependencies dependencies;
  private final Map<ReplicaId, DigestSchedule> schedules = new HashMap<>();

  /** What was joined last. Where that did not help, another join would only fill the logs. */
  private final Map<Pair, Discrepancy> joined = new HashMap<>();

  /** When another comparison may begin. */
  private long restsUntilNanos;

  private record Pair(ReplicaId replica, PeerId other) {}

  /** Sums up the replicas of other peers. */
  @FunctionalInterface
  public interface Digests {
    /** What that peer's replica contains. */
    CompletionStage<Digest> of(PeerId peer, ReplicaId replica, Deadline deadline);
  }

  /** Is told what is found. */
  public interface Listener {
    /** The replica of that peer differs from the one here. */
    void differs(ReplicaId replica, PeerId peer);

    /** It does not, or not any more. */
    void agrees(ReplicaId replica, PeerId peer);
  }

  /**
   * What it works with.
   *
   * @param executor may read all points
   */
  public record Dependencies(
      ReplicaRegistry replicas,
      ReplicaSets sets,
      ReplicaClient client,
      Digests digests,
      Listener listener,
      LongSupplier nanoTime,
      Scheduler scheduler,
      Executor executor) {}

  public DigestAntiEntropy(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.restsUntilNanos = nanos();
  }

  /** Looks now and then, for as long as the process lives. */
  public void start() {
    dependencies
        .scheduler()
        .later(
            PERIOD,
            dependencies.executor(),
            () ->
                DONE.thenCompose(_ -> look())
                    .whenComplete(
                        (_, failure) -> {
                          if (failure != null) {
                            LOG.error("replicas cannot be compared", failure);
                          }
                          start();
                        }));
  }

  /** One after the other; who has waited longest comes first. */
  private CompletionStage<Void> look() {
    var all = dependencies.replicas().all();
    schedules.keySet().retainAll(all.keySet());
    joined.keySet().removeIf(pair -> !others(pair.replica()).contains(pair.other()));
    var complete =
        all.entrySet().stream()
            .filter(entry -> entry.getValue().state().isActive() && entry.getValue().isCaughtUp())
            .sorted(Comparator.comparingLong(entry -> schedule(entry.getKey()).comparedNanos()))
            .toList();
    CompletionStage<Void> done = DONE;
    for (var entry : complete) {
      var id = entry.getKey();
      done =
          done.thenComposeAsync(_ -> look(id, entry.getValue()), dependencies.executor())
              .exceptionally(
                  failure -> {
                    LOG.debug("{} cannot be compared now: {}", id, failure.toString());
                    return null;
                  });
    }
    return done;
  }

  private DigestSchedule schedule(ReplicaId id) {
    return schedules.computeIfAbsent(id, _ -> new DigestSchedule(nanos()));
  }

  private long nanos() {
    return dependencies.nanoTime().getAsLong();
  }

  /** The other complete replicas, if this peer is the one that compares. */
  private List<PeerId> others(ReplicaId id) {
    var set = dependencies.sets().of(id);
    var complete =
        set.states().entrySet().stream()
            .filter(entry -> entry.getValue().isActive() && set.isEnabled(entry.getKey()))
            .map(Map.Entry::getKey)
            .toList();
    return complete.size() > 1 && complete.getFirst().equals(set.self())
        ? complete.subList(1, complete.size())
        : List.of();
  }

  private CompletionStage<Void> look(ReplicaId id, ReplicaHandle replica) {
    var others = others(id);
    if (others.isEmpty() || nanos() - restsUntilNanos < 0) {
      return DONE;
    }
    return replica
        .replica()
        .thenComposeAsync(
            now ->
                schedule(id).look(now.versionVector(), nanos())
                    ? compare(id, replica, others)
                        .thenAccept(equal -> schedule(id).compared(equal, nanos()))
                    : DONE,
            dependencies.executor());
  }

  /** Whether all of them hold the same as the one here. */
  private CompletionStage<Boolean> compare(
      ReplicaId id, ReplicaHandle replica, List<PeerId> others) {
    CompletionStage<Boolean> equal = CompletableFuture.completedFuture(true);
    for (var peer : others) {
      equal =
          equal.thenComposeAsync(
              before -> new Comparison(id, replica, peer).run().thenApply(same -> before && same),
              dependencies.executor());
    }
    return equal;
  }

  /** What two replicas contain at about the same time. */
  private record Digested(Digest own, Digest other) {}

  /** What two replicas have logged. */
  private record Logged(VersionVector own, VersionVector other) {
    /** Whether each has all that the other had before. */
    boolean covers(Logged before) {
      return own.covers(before.other()) && other.covers(before.own());
    }
  }

  /** Points behind that one, ascending. */
  private interface Pages {
    CompletionStage<List<PointState>> after(@Nullable PointId last);
  }

  /** Of the replica here with that of one other peer. */
  private final class Comparison {
    private final ReplicaId id;
    private final ReplicaHandle replica;
    private final PeerId peer;

    Comparison(ReplicaId id, ReplicaHandle replica, PeerId peer) {
      this.id = id;
      this.replica = replica;
      this.peer = peer;
    }

    /** Whether they hold the same. */
    CompletionStage<Boolean> run() {
      return digests()
          .thenCompose(
              first -> {
                if (first.own().equals(first.other())) {
                  joined.remove(new Pair(id, peer));
                  dependencies.listener().agrees(id, peer);
                  return CompletableFuture.completedFuture(true);
                }
                return again(first).thenApply(_ -> false);
              });
    }

    /** Reads all points here, on this thread. */
    private CompletionStage<Digested> digests() {
      var theirs = dependencies.digests().of(peer, id, Deadline.in("Digest", LONGEST_DIGEST));
      long begin = nanos();
      var own = replica.data().readHere(new ShardRead.Sum(), Deadline.in("Digest", LONGEST_DIGEST));
      long end = nanos();
      restsUntilNanos = end + (end - begin) * REST;
      return theirs.thenApply(other -> new Digested(own, other));
    }

    /**
     * Looks once more when all that either had logged has had time to arrive. What one of them
     * still lacks then is not what this looks for: {@link AntiEntropy} brings it.
     */
    private CompletionStage<Void> again(Digested first) {
      var paused = new CompletableFuture<Void>();
      return logged()
          .thenCompose(
              before -> {
                dependencies.scheduler().later(SETTLING, () -> paused.complete(null));
                return paused.thenCompose(_ -> logged()).thenApply(now -> now.covers(before));
              })
          .thenComposeAsync(
              complete -> complete ? digests().thenCompose(later -> judge(first, later)) : DONE,
              dependencies.executor());
    }

    private CompletionStage<Void> judge(Digested first, Digested later) {
      if (!replica.isCaughtUp() || !others(id).contains(peer)) {
        return DONE; // one of them is not complete any more
      }
      var found = Discrepancy.lasting(first.own(), first.other(), later.own(), later.other());
      var pair = new Pair(id, peer);
      var fresh = found.since(joined.getOrDefault(pair, Discrepancy.NONE));
      if (fresh.isNone()) {
        return DONE;
      }
      LOG.warn("replicas of {} here and on peer {} differ; their points are joined", id, peer);
      dependencies.listener().differs(id, peer);
      return join(fresh).thenRun(() -> joined.put(pair, found));
    }

    /** What both have logged, when it is applied. */
    private CompletionStage<Logged> logged() {
      return dependencies
          .client()
          .holding(peer, id, LONGEST_PAGE)
          .thenCombine(
              replica.settled().thenCompose(_ -> replica.replica()),
              (theirs, own) -> new Logged(own.versionVector(), theirs.versionVector()));
    }

    /**
     * All replicas get what both know of these points: the latest write of each value stays. What
     * has the same stamp and is not the same cannot be joined, and nobody knows which is right.
     */
    private CompletionStage<Void> join(Discrepancy found) {
      return share(this::own, null, found).thenCompose(_ -> share(this::theirs, null, found));
    }

    private CompletionStage<List<PointState>> own(@Nullable PointId after) {
      return CompletableFuture.supplyAsync(
          () ->
              replica
                  .data()
                  .readHere(
                      new ShardRead.States(after, PAGE), Deadline.in("Transfer", LONGEST_PAGE)),
          dependencies.executor());
    }

    private CompletionStage<List<PointState>> theirs(@Nullable PointId after) {
      return dependencies
          .client()
          .page(peer, id, after, PAGE, LONGEST_PAGE)
          .thenApply(ReplicaClient.Page::points);
    }

    private CompletionStage<Void> share(Pages pages, @Nullable PointId last, Discrepancy found) {
      return pages
          .after(last)
          .thenCompose(
              page ->
                  page.isEmpty()
                      ? DONE
                      : merge(page.stream().filter(point -> found.touches(point.id())).toList())
                          .thenCompose(_ -> share(pages, page.getLast().id(), found)));
    }

    private CompletionStage<?> merge(List<PointState> touched) {
      return touched.isEmpty()
          ? DONE
          : replica
              .submit(new Draft.Resolved(new UpdateOperation.MergePoints(touched)), true)
              .here()
              .applied();
    }
  }
}
