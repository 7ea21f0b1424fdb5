package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.actor.DesiredReplica;
import io.sampo.shard.actor.ReplicaHost;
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
 * Derives from the catalog which replicas this peer must host, and sends them to the replica host.
 *
 * @param optimizers this peer's overrides of the collections' optimizer settings
 * @param isOnDisk tests whether a replica has data on the local disk
 */
public record ReplicaAssignmentPublisher(
    Catalog catalog,
    ShardFolders folders,
    PeerId self,
    OptimizersConfig optimizers,
    Consumer<ReplicaHost.Command.SetDesired> host,
    RemovedReplicaDrainer departing,
    Predicate<DesiredReplica> isOnDisk) {
  /**
   * Sends the replica host the replicas that it must keep open. Synchronized, because the host
   * follows the last message that it receives.
   *
   * @param outcome completed by the host once it has opened and removed replicas accordingly
   */
  public synchronized void publish(CompletableFuture<Void> outcome) {
    var state = catalog.state();
    List<DesiredReplica> wanted = new ArrayList<>();
    for (var entry : state.collections().values()) {
      for (var shard : entry.shardIds()) {
        entry
            .stateAt(self, shard)
            .ifPresent(
                replica ->
                    wanted.add(
                        new DesiredReplica(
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
    host.accept(new ReplicaHost.Command.SetDesired(wanted, outcome));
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
  private List<DesiredReplica> leftOver(CatalogState state) {
    return state.collections().values().stream()
        .flatMap(
            entry ->
                entry.shardIds().stream()
                    .filter(shard -> entry.stateAt(self, shard).isEmpty())
                    .map(
                        shard ->
                            new DesiredReplica(
                                entry.replica(shard),
                                folders.of(entry, shard),
                                config(entry, shard),
                                ReplicaState.DEAD,
                                false)))
        .filter(isOnDisk)
        .toList();
  }
}
