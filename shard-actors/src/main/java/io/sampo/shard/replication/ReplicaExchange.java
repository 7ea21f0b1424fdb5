package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.StaleLeaderException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the local replica and some others the same operations, in both directions. Thread-safe. */
record ReplicaExchange(
    ReplicaSetTracker sets,
    WalCatchUp catchUp,
    ReplicaClient client,
    ReplicaDeactivator deactivation,
    ClusterMembershipView view) {

  /** The failure detector ends a request to a silent peer much sooner. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Writes wait this long for a replica that is not in sync, and whose failure changes nothing. */
  private static final Duration OPTIONAL_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Fences the peers' replicas with this peer's metadata, fetches what the in-sync ones have, and
   * then has them fetch what they lack. A replica that fails is marked Dead.
   *
   * @return true if none failed; fails if such a replica cannot be marked Dead
   */
  CompletionStage<Boolean> run(ReplicaId id, ReplicaLog local, List<PeerId> peers) {
    var set = sets.of(id);
    long index = sets.index();
    var versions = new ConcurrentHashMap<PeerId, VersionVector>();
    return forEach(
            id,
            peers,
            peer ->
                client
                    .fence(peer, id, index, TIMEOUT)
                    .thenCompose(version -> {
                      versions.put(peer, version.versionVector());
                      return !set.isInSync(peer)
                              || local.versionVector().covers(version.versionVector())
                          ? CompletableFuture.completedFuture(true)
                          : pull(peer, id);
                    }))
        .thenCompose(pulled ->
            !pulled
                ? CompletableFuture.completedFuture(false)
                : local
                    .position()
                    .thenCompose(own ->
                        forEach(
                            id,
                            peers,
                            peer ->
                                push(
                                    set,
                                    peer,
                                    id,
                                    own.versionVector(),
                                    versions.getOrDefault(peer, VersionVector.NONE)))));
  }

  /**
   * Fences the peer's replica and fetches its last writes, if it has been removed from the shard.
   * It would hand them over later, when other writes have run without them. Never fails, because
   * the replica may be gone.
   */
  CompletionStage<?> collectRemoved(ReplicaId id, PeerId peer) {
    return sets.of(id).states().containsKey(peer)
        ? CompletableFuture.completedFuture(null)
        : collect(id, peer, Long.MAX_VALUE);
  }

  /**
   * Fetches the last writes of an epoch that out-of-sync replicas have, for the next leader. That
   * leaves out the Dead ones, unless the voters can split into halves that acknowledge on their
   * own.
   *
   * @param leader the leader of that epoch, whose replica may have been removed
   * @return fails while such writes have left their WAL, and only a recovery can merge them
   */
  CompletionStage<?> collectEpoch(ReplicaId id, PeerId leader, long epoch) {
    var set = sets.of(id);
    boolean hasHalves = view.hasHalves();
    var fetches =
        Stream.concat(Stream.of(leader), set.states().keySet().stream())
            .distinct()
            .filter(peer -> !set.isInSync(peer) && !set.isListening(peer))
            .filter(peer ->
                set.states().get(peer) != ReplicaState.DEAD
                    || (hasHalves && view.allows(PeerUse.WORK, peer)))
            .map(peer -> collect(id, peer, epoch).toCompletableFuture())
            .toList();
    return Futures.results(fetches)
        .thenAccept(complete -> {
          if (hasHalves && complete.contains(false)) {
            throw RejectedException.shardUnavailable("its replicas are merging their writes");
          }
        });
  }

  /** Completes with false if the peer's WAL does not suffice, and never fails. */
  private CompletionStage<Boolean> collect(ReplicaId id, PeerId peer, long lastEpoch) {
    var set = sets.of(id);
    if (peer.equals(ShardLeader.NONE.peer())
        || set.settings().isLinearizable()
        || !view.allows(PeerUse.CALL, peer)) {
      return CompletableFuture.completedFuture(true);
    }
    return client
        .fence(peer, id, sets.index(), OPTIONAL_TIMEOUT)
        .thenCompose(_ -> catchUp.from(peer, id, lastEpoch))
        .handle((result, _) -> !(result instanceof WalCatchUp.Result.WalTruncated));
  }

  /**
   * Has replicas that are being filled fetch what they lack, since one may have become Active
   * already. Never fails, because the others get the operations from their transfers.
   */
  CompletionStage<Void> offer(ReplicaId id, List<PeerId> peers) {
    return Futures.all(
        peers.stream()
            .map(peer ->
                client.requestCatchUp(peer, id, OPTIONAL_TIMEOUT).exceptionally(_ -> false)));
  }

  private CompletionStage<Boolean> pull(PeerId peer, ReplicaId id) {
    return catchUp
        .from(peer, id)
        .thenApply(result ->
            switch (result) {
              case WalCatchUp.Result.CaughtUp _ -> true;
              case WalCatchUp.Result.WalTruncated _, WalCatchUp.Result.Orphans _ -> false;
              case WalCatchUp.Result.LogFailed(var rejection) ->
                  throw new StaleLeaderException(new Rejection.ShardUnavailable(rejection.text()));
            });
  }

  /** A replica that is still being filled gets its operations from its transfer instead. */
  private CompletionStage<Boolean> push(
      ReplicaSet set, PeerId peer, ReplicaId id, VersionVector own, VersionVector theirs) {
    if (!set.isInSync(peer)) {
      return CompletableFuture.completedFuture(own.covers(theirs));
    }
    return theirs.covers(own)
        ? CompletableFuture.completedFuture(true)
        : client.requestCatchUp(peer, id, TIMEOUT);
  }

  private CompletionStage<Boolean> forEach(
      ReplicaId id, List<PeerId> peers, Function<PeerId, CompletionStage<Boolean>> step) {
    CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
    for (var peer : peers) {
      var done =
          step.apply(peer)
              .handle((succeeded, failure) -> conclude(id, peer, succeeded, failure))
              .thenCompose(end -> end);
      all = all.thenCombine(done, Boolean::logicalAnd);
    }
    return all;
  }

  private CompletionStage<Boolean> conclude(
      ReplicaId id, PeerId peer, @Nullable Boolean succeeded, @Nullable Throwable failure) {
    if (Boolean.TRUE.equals(succeeded)) {
      return CompletableFuture.completedFuture(true);
    }
    var cause = failure == null ? null : Futures.cause(failure);
    if (cause instanceof StaleLeaderException) {
      return CompletableFuture.failedFuture(cause); // the local replica is at fault
    }
    var reason =
        cause == null
            ? "its WAL and the leader's cannot be reconciled"
            : "the leader cannot reconcile with it: " + cause.getMessage();
    return deactivation.deactivate(id, peer, reason).thenApply(_ -> false);
  }
}
