package io.sampo.shard.replication;

import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Verifies that what was read from a replica of a linearizable shard is committed and was current.
 * It needs no leader, lease or clock. Every replica that receives writes, except a Listener, is
 * asked after the read:
 *
 * <ul>
 *   <li>If all have the source's operations, no later leader can discard them.
 *   <li>If none has later metadata of the collection, the source was in sync, and so had every
 *       acknowledged write.
 * </ul>
 */
public record CommitVerifier(
    ReplicaSetTracker sets, ReplicaRegistry replicas, ReplicaClient client) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Completes when the peer's replica has applied all that it has logged. */
  public CompletionStage<?> settle(ReplicaId id, PeerId peer) {
    return version(id, peer);
  }

  /**
   * Returns true if a read of {@code source} that has just ended is valid, and false if it must be
   * repeated.
   *
   * @param unchanged the result of {@link ReplicaSetTracker#watch} before the read
   * @param barrier writes a no-op through the leader, which brings all replicas level or marks them
   *     Dead
   */
  public CompletionStage<Boolean> verify(
      ReplicaId id,
      PeerId source,
      BooleanSupplier unchanged,
      Supplier<CompletionStage<?>> barrier) {
    if (!sets.fences()) {
      return CompletableFuture.completedFuture(true);
    }
    var set = sets.of(id);
    if (!set.isInSync(source)) {
      return CompletableFuture.completedFuture(false);
    }
    return version(id, source)
        .thenCompose(read ->
            isLevel(id, set, source, read, _ -> true)
                .thenCompose(level ->
                    level || !unchanged.getAsBoolean()
                        ? CompletableFuture.completedFuture(level)
                        // A replica that is being filled lacks old operations. The barrier
                        // shows that it gets new ones.
                        : barrier
                            .get()
                            .thenCompose(_ -> isLevel(id, set, source, read, set::isInSync)))
                .thenApply(level -> level && unchanged.getAsBoolean()));
  }

  /**
   * Returns true if all other receivers respond, and the {@code complete} ones have the source's
   * operations. It first applies the latest metadata that any of them knows.
   */
  private CompletionStage<Boolean> isLevel(
      ReplicaId id,
      ReplicaSet set,
      PeerId source,
      ReplicaClient.ReplicaVersion read,
      Predicate<PeerId> complete) {
    var all = catchUpWith(read).thenApply(_ -> true);
    for (var peer : set.receivers()) {
      if (!peer.equals(source) && !set.isListening(peer)) {
        var level =
            version(id, peer)
                .thenCompose(theirs ->
                    catchUpWith(theirs)
                        .thenApply(_ ->
                            !complete.test(peer)
                                || theirs.versionVector().covers(read.versionVector())))
                .exceptionally(_ -> false);
        all = all.thenCombine(level, Boolean::logicalAnd);
      }
    }
    return all;
  }

  private CompletionStage<Void> catchUpWith(ReplicaClient.ReplicaVersion version) {
    return version.index() <= sets.index()
        ? CompletableFuture.completedFuture(null)
        : sets.awaitCommit(version.index(), TIMEOUT);
  }

  private CompletionStage<ReplicaClient.ReplicaVersion> version(ReplicaId id, PeerId peer) {
    if (!peer.equals(sets.self())) {
      return client.version(peer, id, TIMEOUT);
    }
    return replicas
        .find(id)
        .map(replica -> version(replica.log()))
        .orElseGet(
            () -> RejectedException.failed(Rejection.Precondition.noLocalReplica(id.shard())));
  }

  /** Returns the version of a local replica, once it has applied all operations in it. */
  public CompletionStage<ReplicaClient.ReplicaVersion> version(ReplicaLog replica) {
    return replica
        .position()
        .thenCombine(
            replica.settled(),
            (now, _) ->
                new ReplicaClient.ReplicaVersion(
                    now.versionVector(), now.latestHlt(), sets.index()));
  }
}
