package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for newly created shards to become usable. Stages may fail with a {@code TimeoutException}.
 * Thread-safe.
 */
record ShardReadinessWaiter(
    Catalog catalog,
    ClusterMembershipView peers,
    ActorRef<LocalReplicaManager.Command> host,
    PeerId self) {
  private static final Logger LOG = LoggerFactory.getLogger(ShardReadinessWaiter.class);

  /** A subset of one collection's shards. */
  record Group(UUID collection, Function<CollectionEntry, List<ShardId>> shards) {
    static Group all(UUID collection) {
      return new Group(collection, CollectionEntry::shardIds);
    }

    static Group of(UUID collection, ShardKey key) {
      return new Group(
          collection, entry -> entry.key(key).map(found -> found.shardIds()).orElse(List.of()));
    }

    List<ReplicaId> replicas(CatalogState state, PeerId of) {
      return state.collection(collection).stream()
          .flatMap(entry ->
              shards.apply(entry).stream()
                  .filter(shard -> entry.stateAt(of, shard).isPresent())
                  .map(entry::replica))
          .toList();
    }

    /** Returns true if one of the given peers has an Initializing replica of these shards. */
    boolean isStarting(CatalogState state, Collection<PeerId> on) {
      return state.collection(collection).stream()
          .anyMatch(entry ->
              shards.apply(entry).stream()
                  .anyMatch(shard ->
                      on.stream()
                          .flatMap(peer -> entry.stateAt(peer, shard).stream())
                          .anyMatch(ReplicaState.INITIALIZING::equals)));
    }
  }

  /** Completes when no live peer has an Initializing replica of these shards. */
  CompletionStage<Void> awaitInitialized(Group group, Duration limit) {
    return catalog.await(state -> !group.isStarting(state, peers.allowing(PeerUse.WORK)), limit);
  }

  /** Completes when the local replicas of these shards are open. */
  CompletionStage<Void> opened(Group group) {
    var opened = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Await(group.replicas(catalog.state(), self), opened));
    return opened;
  }

  /**
   * Completes like the step, but only when all live peers have applied this peer's catalog. The
   * client's next request may go to any of them, even if a replica here has failed to open.
   */
  CompletionStage<Void> propagatedAfter(CompletionStage<?> step, Supplier<Duration> limit) {
    return step.handle((_, _) -> catalog.state().index())
        .thenCompose(index -> peers.awaitCatalog(index, limit.get()))
        .thenCompose(_ -> step)
        .thenApply(_ -> null);
  }

  /**
   * Like {@link #propagatedAfter}, but only logs a failure or a timeout, because the shards exist
   * and become ready in the background.
   *
   * @param name what the shards belong to, as the subject of a sentence
   */
  CompletionStage<Void> awaitReady(
      String name, CompletionStage<?> opened, Supplier<Duration> limit) {
    return propagatedAfter(opened, limit)
        .toCompletableFuture()
        .copy()
        .orTimeout(limit.get().toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> {
          LOG.info(
              "{} was created but is not ready on all peers yet: {}", name, failure.toString());
          return null;
        });
  }
}
