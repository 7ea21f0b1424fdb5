package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.LocalReplicaManager;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Derives from the catalog which replicas this peer must host, and sends the list to the actor that
 * opens and removes them.
 *
 * @param optimizers this peer's overrides of the collections' optimizer settings
 * @param isOnDisk tests whether a replica has data on the local disk
 */
public record ReplicaAssignmentPublisher(
    Catalog catalog,
    ShardFolders folders,
    PeerId self,
    OptimizersConfig optimizers,
    Consumer<LocalReplicaManager.Command.SetDesired> host,
    DeferredReplicaDeleter departing,
    Predicate<LocalReplicaAssignment> isOnDisk) {
  /**
   * Tells the local replica manager which replicas to keep open. Synchronized, so that an older
   * list cannot arrive after a newer one.
   *
   * @param outcome completed once replicas have been opened and removed accordingly
   */
  public synchronized void publish(CompletableFuture<Void> outcome) {
    var state = catalog.state();
    List<LocalReplicaAssignment> wanted = new ArrayList<>();
    for (var entry : state.collections().values()) {
      for (var shard : entry.shardIds()) {
        entry
            .stateAt(self, shard)
            .ifPresent(
                replica ->
                    wanted.add(
                        new LocalReplicaAssignment(
                            entry.replica(shard),
                            folders.of(entry, shard),
                            config(entry, shard),
                            replica,
                            entry.shards().getOrDefault(shard.value(), Map.of()).size() == 1)));
      }
    }
    wanted.addAll(
        departing.beside(
            List.copyOf(wanted),
            () -> leftOver(state),
            state,
            () -> publish(new CompletableFuture<>())));
    host.accept(new LocalReplicaManager.Command.SetDesired(wanted, outcome));
  }

  /**
   * Returns the replica's configuration. Optimizers are disabled while a transfer fills the
   * replica, because indexes built during the transfer would be rebuilt before any search used
   * them.
   */
  private CollectionConfig config(CollectionEntry entry, ShardId shard) {
    var config = entry.config().withOptimizers(optimizers);
    return entry.fullTransferTargets(shard).contains(self)
        ? config.withOptimizers(OptimizersConfig.OFF)
        : config;
  }

  /** Returns the replicas that are on the local disk but not assigned to this peer. */
  private List<LocalReplicaAssignment> leftOver(CatalogState state) {
    return state.collections().values().stream()
        .flatMap(
            entry ->
                entry.shardIds().stream()
                    .filter(shard -> entry.stateAt(self, shard).isEmpty())
                    .map(
                        shard ->
                            new LocalReplicaAssignment(
                                entry.replica(shard),
                                folders.of(entry, shard),
                                config(entry, shard),
                                ReplicaState.DEAD,
                                false)))
        .filter(isOnDisk)
        .toList();
  }
}
