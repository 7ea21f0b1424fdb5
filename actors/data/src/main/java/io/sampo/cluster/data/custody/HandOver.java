package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.runtime.Futures;
import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds out whether an in-sync replica has all writes of one that was moved or dropped from this
 * peer, and hands over those that it lacks. Such a replica can have accepted a write while its
 * removal was being committed. Thread-safe.
 *
 * @param since a catalog index at which the replica had left, the same in all attempts
 */
record HandOver(InSyncReplicaProbe probe, ReplicaId id, long since) {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(60);

  /**
   * A replica whose last write is older than this hands nothing over. Tombstones expire after ten
   * minutes, so its writes could revive deleted points.
   */
  private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(8);

  /** The peers' answer, and whether the replica has no write left that another one may merge. */
  record Result(Answer answer, boolean isSpare) {
    static final Result UNKNOWN = new Result(Answer.UNKNOWN, false);
  }

  /**
   * Makes one attempt.
   *
   * @param isSpare true if an earlier attempt has found the replica spare
   */
  CompletionStage<Result> run(boolean isSpare) {
    var replica = probe.replicas().findOpen(id).orElse(null);
    if (replica == null || replica.state() != ReplicaState.DEAD) {
      // The replica is still opening, or may still accept a write.
      return CompletableFuture.completedFuture(Result.UNKNOWN);
    }
    return replica.log().position().thenCompose(position -> run(position, isSpare));
  }

  private CompletionStage<Result> run(ReplicaPosition position, boolean isSpare) {
    var catalog = probe.catalog().get();
    boolean isStandby = StandbyRules.writerTerm(catalog, id.collection()) != 0;
    var own = acknowledged(catalog, id, position.versionVector());
    if (isStandby || isTooOld(position)) {
      boolean isCertain = probe.peers().isUpToDate();
      return confirm(own).thenApply(answer -> new Result(answer, isCertain));
    }
    var known = isSpare ? confirm(own) : CompletableFuture.completedFuture(Answer.HELD);
    return known
        .thenCompose(
            answer -> answer == Answer.HELD ? give(own) : CompletableFuture.completedFuture(answer))
        .thenApply(answer -> new Result(answer, answer == Answer.COVERED));
  }

  /**
   * Returns those of a copy's operations that an in-sync replica must have. In a standby or a
   * linearizable collection, one that only this copy has is a write that has failed.
   */
  static VersionVector acknowledged(CatalogState catalog, ReplicaId id, VersionVector operations) {
    boolean hasFailed =
        StandbyRules.writerTerm(catalog, id.collection()) != 0
            || catalog
                .collection(id.collection())
                .filter(entry -> entry.config().settings().isLinearizable())
                .isPresent();
    return hasFailed ? VersionVector.NONE : operations;
  }

  private boolean isTooOld(ReplicaPosition position) {
    var now = probe.peers().bounded(probe.peers().now());
    return HlcPhysicalClock.timeOf(position.latestHlt(), now).plus(MAX_IDLE_TIME).isBefore(now);
  }

  /** One that lacks writes counts only if all respond, since a silent one may have them. */
  private CompletionStage<Answer> confirm(VersionVector own) {
    int holders = probe.holders(id).size();
    return probe
        .confirmed(id)
        .thenApply(held -> {
          var answer = Answer.ofReplicas(held, own);
          return answer == Answer.HELD && held.size() < holders ? Answer.UNKNOWN : answer;
        });
  }

  private CompletionStage<Answer> give(VersionVector own) {
    var given =
        probe.holders(id).stream()
            .filter(peer -> probe.peers().allows(PeerUse.WORK, peer))
            .map(peer -> give(peer).exceptionally(_ -> false).toCompletableFuture())
            .toList();
    return Futures.results(given)
        .thenCompose(results ->
            results.contains(true)
                ? confirm(own)
                : CompletableFuture.completedFuture(Answer.UNKNOWN));
  }

  /** Sends operations if the WAL still has them, and merges all points otherwise. */
  private CompletionStage<Boolean> give(PeerId to) {
    var client = probe.client();
    return client
        .requestCatchUp(to, id, REQUEST_TIMEOUT)
        .thenCompose(all ->
            all
                ? CompletableFuture.completedFuture(true)
                : client.join(to, id, since, MERGE_TIMEOUT))
        .thenCompose(all -> all ? clean(to) : CompletableFuture.completedFuture(false));
  }

  /**
   * Has a peer delete the points of other shards that it may have received. Completes with false
   * while a resharding runs.
   */
  private CompletionStage<Boolean> clean(PeerId at) {
    var entry = probe.catalog().get().collection(id.collection()).orElse(null);
    if (entry == null || entry.resharding() != null) {
      return CompletableFuture.completedFuture(false);
    }
    return entry.ring() == 0
        ? CompletableFuture.completedFuture(true)
        : probe.client().clean(at, id, MERGE_TIMEOUT);
  }
}
