package io.sampo.shard.replication;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas whose contents differ although they have the same operations, which {@link
 * AntiEntropy} cannot see. For each shard, the Active replica with the lowest peer id compares
 * digests with the others when its {@link DigestComparisonSchedule} is due. Differing points are
 * merged on both sides by last-write-wins. One comparison runs at a time, and none starts at a
 * closed replica.
 */
public final class DigestAntiEntropy {
  private static final Logger LOG = LoggerFactory.getLogger(DigestAntiEntropy.class);
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** Delay before a difference is checked again, so that in-flight writes can arrive. */
  private static final Duration RECHECK_DELAY = Duration.ofSeconds(2);

  /**
   * Limits the CPU use of replica comparisons. After a digest scan, the pause before the next scan
   * is this many times the scan's duration.
   */
  private static final int THROTTLE_FACTOR = 20;

  private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);
  private static final int PAGE = 500;
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final Dependencies dependencies;
  private final Map<ReplicaId, DigestComparisonSchedule> schedules = new HashMap<>();

  /**
   * The most recently repaired difference of each pair of replicas. Used to avoid repeating a
   * repair that did not help.
   */
  private final Map<Pair, DigestDifference> joined = new HashMap<>();

  private long throttledUntilNanos;

  private record Pair(ReplicaId replica, PeerId other) {}

  @FunctionalInterface
  public interface Digests {
    /** Returns the content digest of that peer's replica. */
    CompletionStage<Digest> of(PeerId peer, ReplicaId replica, Deadline deadline);
  }

  /** Receives the results of comparisons. */
  public interface Listener {
    /** Called when that peer's replica differs from the local one. */
    void differs(ReplicaId replica, PeerId peer);

    /** Called when that peer's replica equals the local one. */
    void agrees(ReplicaId replica, PeerId peer);
  }

  /** The comparison's dependencies; {@code executor} runs scans of all points. */
  public record Dependencies(
      ReplicaRegistry replicas,
      ReplicaSetTracker sets,
      ReplicaClient client,
      Digests digests,
      Listener listener,
      Scheduler scheduler,
      Executor executor) {}

  public DigestAntiEntropy(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.throttledUntilNanos = nanos();
  }

  public void start() {
    dependencies
        .scheduler()
        .later(
            PERIOD,
            dependencies.executor(),
            () ->
                DONE.thenCompose(_ -> check())
                    .whenComplete((_, failure) -> {
                      if (failure != null) {
                        LOG.error("replicas cannot be compared", failure);
                      }
                      start();
                    }));
  }

  /** Checks the replicas sequentially, least recently compared first. */
  private CompletionStage<Void> check() {
    var all = dependencies.replicas().resident();
    schedules.keySet().retainAll(all.keySet());
    all.forEach((id, replica) -> {
      if (!schedules.containsKey(id) && replica.log().isUnchangedSinceClosing()) {
        schedule(id)
            .assumeEqual(replica.log().versionVector(), nanos()); // or a read would open the others
      }
    });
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
          done.thenComposeAsync(_ -> check(id, entry.getValue()), dependencies.executor())
              .exceptionally(failure -> {
                LOG.debug("{} cannot be compared now: {}", id, failure.toString());
                return null;
              });
    }
    return done;
  }

  private DigestComparisonSchedule schedule(ReplicaId id) {
    return schedules.computeIfAbsent(id, _ -> new DigestComparisonSchedule(nanos()));
  }

  private long nanos() {
    return dependencies.scheduler().nanoTime();
  }

  /**
   * Returns the peers to compare digests with. Only the peer with the lowest id among the shard's
   * in-sync replicas compares, so the list is empty on all other peers.
   */
  private List<PeerId> others(ReplicaId id) {
    var set = dependencies.sets().of(id);
    var complete = set.enabled(ReplicaState::isActive);
    return complete.size() > 1 && complete.getFirst().equals(set.self())
        ? complete.subList(1, complete.size())
        : List.of();
  }

  private CompletionStage<Void> check(ReplicaId id, ReplicaHandle replica) {
    var others = others(id);
    if (others.isEmpty() || nanos() - throttledUntilNanos < 0) {
      return DONE;
    }
    return replica
        .log()
        .position()
        .thenComposeAsync(
            now ->
                schedule(id).isDue(now.versionVector(), nanos())
                    ? compare(id, replica, others)
                        .thenAccept(equal -> schedule(id).compared(equal, nanos()))
                    : DONE,
            dependencies.executor());
  }

  /** Returns true if all given replicas equal the local one. */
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

  /** The digests of two replicas, taken at about the same time. */
  private record DigestPair(Digest own, Digest other) {}

  private record VersionVectorPair(VersionVector own, VersionVector other) {
    boolean covers(VersionVectorPair before) {
      return own.covers(before.other()) && other.covers(before.own());
    }
  }

  /** Reads a replica's points page by page, in ascending id order. */
  private interface Pages {
    CompletionStage<List<ReplicatedPoint>> after(@Nullable PointId last);
  }

  /** One comparison of the local replica with another peer's. */
  private final class Comparison {
    private final ReplicaId id;
    private final ReplicaHandle replica;
    private final PeerId peer;
    private final DeletedVectorFence fence;

    Comparison(ReplicaId id, ReplicaHandle replica, PeerId peer) {
      this.id = id;
      this.replica = replica;
      this.peer = peer;
      this.fence = new DeletedVectorFence(dependencies.replicas().schemas(), id);
    }

    /**
     * Compares the two replicas, and returns true if they are equal. Differences are repaired if a
     * second comparison confirms them.
     */
    CompletionStage<Boolean> run() {
      return digests()
          .thenCompose(first -> {
            if (first.own().equals(first.other())) {
              joined.remove(new Pair(id, peer));
              dependencies.listener().agrees(id, peer);
              return CompletableFuture.completedFuture(true);
            }
            return again(first).thenApply(_ -> false);
          });
    }

    /** Computes both digests. Scans all local points on the calling thread. */
    private CompletionStage<DigestPair> digests() {
      var theirs = dependencies.digests().of(peer, id, Deadline.in("Digest", DIGEST_TIMEOUT));
      long begin = nanos();
      var own =
          replica
              .reads()
              .data()
              .readSync(
                  new ShardReadRequest.ComputeDigest(), Deadline.in("Digest", DIGEST_TIMEOUT));
      long end = nanos();
      throttledUntilNanos = end + (end - begin) * THROTTLE_FACTOR;
      return theirs.thenApply(other -> new DigestPair(own, other));
    }

    /**
     * Compares the replicas a second time, after a delay that lets in-flight writes arrive. A
     * replica that still lacks operations is left for {@link AntiEntropy} to repair.
     */
    private CompletionStage<Void> again(DigestPair first) {
      return logged()
          .thenCompose(before ->
              dependencies
                  .scheduler()
                  .pause(RECHECK_DELAY)
                  .thenCompose(_ -> logged())
                  .thenApply(now -> now.covers(before)))
          .thenComposeAsync(
              complete ->
                  complete ? digests().thenCompose(later -> repairIfDiverged(first, later)) : DONE,
              dependencies.executor());
    }

    private CompletionStage<Void> repairIfDiverged(DigestPair first, DigestPair later) {
      if (!replica.isCaughtUp() || !others(id).contains(peer)) {
        return DONE; // one of the replicas is no longer in sync
      }
      var found = DigestDifference.lasting(first.own(), first.other(), later.own(), later.other());
      var pair = new Pair(id, peer);
      var fresh = found.since(joined.getOrDefault(pair, DigestDifference.NONE));
      if (fresh.isNone()) {
        return DONE;
      }
      LOG.warn("replicas of {} here and on peer {} differ; merging their points", id, peer);
      dependencies.listener().differs(id, peer);
      return join(fresh).thenRun(() -> joined.put(pair, found));
    }

    private CompletionStage<VersionVectorPair> logged() {
      return dependencies
          .client()
          .version(peer, id, PAGE_TIMEOUT)
          .thenCombine(
              replica.log().settled().thenCompose(_ -> replica.log().position()),
              (theirs, own) -> new VersionVectorPair(own.versionVector(), theirs.versionVector()));
    }

    /**
     * Repairs the differing points by merging both replicas' versions, using last-write-wins. Two
     * different values with the same version stamp cannot be repaired.
     */
    private CompletionStage<Void> join(DigestDifference found) {
      return fence
          .awaitSource(dependencies.client(), peer, PAGE_TIMEOUT)
          .thenCompose(_ -> share(this::own, null, found))
          .thenCompose(_ -> share(this::remotePage, null, found));
    }

    private CompletionStage<List<ReplicatedPoint>> own(@Nullable PointId after) {
      return CompletableFuture.supplyAsync(
          () ->
              replica
                  .reads()
                  .data()
                  .readSync(
                      new ShardReadRequest.ReadPointStates(after, PAGE),
                      Deadline.in("Transfer", PAGE_TIMEOUT)),
          dependencies.executor());
    }

    private CompletionStage<List<ReplicatedPoint>> remotePage(@Nullable PointId after) {
      return dependencies.client().page(peer, id, after, PAGE, PAGE_TIMEOUT);
    }

    private CompletionStage<Void> share(
        Pages pages, @Nullable PointId last, DigestDifference found) {
      return pages
          .after(last)
          .thenCompose(page ->
              page.isEmpty()
                  ? DONE
                  : merge(page.stream().filter(point -> found.touches(point.id())).toList())
                      .thenCompose(_ -> share(pages, page.getLast().id(), found)));
    }

    private CompletionStage<?> merge(List<ReplicatedPoint> touched) {
      var draft = new ReplicaWriteRequest.Resolved(new UpdateOperation.MergePoints(touched));
      return touched.isEmpty() ? DONE : replica.writes().apply(draft, fence.terms());
    }
  }
}
