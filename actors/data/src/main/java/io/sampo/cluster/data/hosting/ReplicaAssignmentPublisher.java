package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the catalog which replicas this peer must host, and sends the changes to the actor
 * that opens and removes them. Thread-safe.
 */
public final class ReplicaAssignmentPublisher {

  private final Catalog catalog;
  private final ShardFolders folders;
  private final PeerId self;
  private final OptimizersConfig optimizers;
  private final Consumer<LocalReplicaManager.Command.SetDesired> host;
  private final DeferredReplicaDeleter departing;
  private final Predicate<LocalReplicaAssignment> isOnDisk;
  private final Map<ReplicaId, LocalReplicaAssignment> assigned = new HashMap<>();

  /** Completes when the replicas that this peer had at its start have opened. */
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  private List<LocalReplicaAssignment> leaving = List.of();

  /** The catalog of the last call, or {@code null} before the first. */
  private @Nullable CatalogState published;

  /**
   * Creates the publisher without sending anything.
   *
   * @param optimizers this peer's overrides of the collections' optimizer settings
   * @param isOnDisk tests whether a replica has data on the local disk
   */
  public ReplicaAssignmentPublisher(
      Catalog catalog,
      ShardFolders folders,
      PeerId self,
      OptimizersConfig optimizers,
      Consumer<LocalReplicaManager.Command.SetDesired> host,
      DeferredReplicaDeleter departing,
      Predicate<LocalReplicaAssignment> isOnDisk) {
    this.catalog = catalog;
    this.folders = folders;
    this.self = self;
    this.optimizers = optimizers;
    this.host = host;
    this.departing = departing;
    this.isOnDisk = isOnDisk;
  }

  /** Publishes each later change of the catalog that concerns the local replicas. */
  public void follow() {
    catalog.listenToCollections(_ -> publish(new CompletableFuture<>()));
    catalog.listen(this::publishIfLeaving);
  }

  /**
   * A leaving replica needs every change. Its deletion waits for a peer with the same catalog
   * index, which a change of a key or an alias raises too.
   */
  private synchronized void publishIfLeaving(CatalogState state) {
    if (!leaving.isEmpty() && published != null && published.index() < state.index()) {
      publish(new CompletableFuture<>());
    }
  }

  /**
   * Tells the local replica manager what has changed since the last call. Synchronized, so that the
   * changes arrive in order.
   *
   * @param outcome completed once these changes and those of the first call have taken effect
   */
  public synchronized void publish(CompletableFuture<Void> outcome) {
    var state = catalog.state();
    var previous = published;
    var wanted = new ArrayList<LocalReplicaAssignment>();
    // A peer that has just joined starts with an empty catalog, which tells nothing of its files.
    boolean isFirst = previous == null || previous.index() == 0;
    var unassigned = new ArrayList<>(isFirst ? leftOver(state) : List.of());
    for (var change : state.changesSince(previous == null ? CatalogState.EMPTY : previous)) {
      apply(change, wanted, unassigned);
    }
    published = state;
    var removed = new LinkedHashSet<ReplicaId>();
    unassigned.forEach(replica -> removed.add(replica.id()));
    leaving.forEach(replica -> removed.add(replica.id()));
    leaving = departing.retain(unassigned, state, () -> publish(new CompletableFuture<>()));
    wanted.addAll(leaving);
    wanted.forEach(replica -> removed.remove(replica.id()));
    var done = previous == null ? started : new CompletableFuture<Void>();
    done.runAfterBoth(started, () -> outcome.complete(null));
    if (wanted.isEmpty() && removed.isEmpty()) {
      done.complete(null);
    } else {
      host.accept(new LocalReplicaManager.Command.SetDesired(wanted, List.copyOf(removed), done));
    }
  }

  /**
   * Collects the local replicas of a collection's changed shards. That includes a shard in a new
   * incarnation or with other payload indexes, which the manager checks although the assignment is
   * the same.
   */
  private void apply(
      CollectionChange change,
      List<LocalReplicaAssignment> wanted,
      List<LocalReplicaAssignment> unassigned) {
    var entry = change.entry();
    var config = entry.config().withOptimizers(optimizers);
    for (var shard : change.shardsAffectedBy(one -> List.of(one.config(), one.indexes()))) {
      var state = entry.stateAt(self, shard).filter(_ -> change.after() != null);
      if (state.isPresent()) {
        var replica = assignment(entry, shard, config, state.get());
        assigned.put(replica.id(), replica);
        wanted.add(replica);
      } else if (assigned.containsKey(entry.replica(shard))) {
        unassigned.add(assigned.remove(entry.replica(shard)));
      }
    }
  }

  /**
   * Builds an assignment. Optimizers are disabled while a transfer replaces the replica's files,
   * which would discard their work. Streamed points are indexed as they arrive.
   */
  private LocalReplicaAssignment assignment(
      CollectionEntry entry, ShardId shard, CollectionConfig config, ReplicaState state) {
    return new LocalReplicaAssignment(
        entry.replica(shard),
        folders.of(entry, shard),
        receivesFiles(entry, shard) ? config.withOptimizers(OptimizersConfig.OFF) : config,
        state,
        entry.replicas(shard).size() == 1);
  }

  private boolean receivesFiles(CollectionEntry entry, ShardId shard) {
    return entry.transfers().stream()
        .anyMatch(transfer ->
            transfer.shard() == shard.value()
                && transfer.to() == self.value()
                && transfer.method() == TransferMethod.SNAPSHOT);
  }

  /** Returns the replicas that are on the local disk but not assigned to this peer. */
  private List<LocalReplicaAssignment> leftOver(CatalogState state) {
    var found = new ArrayList<LocalReplicaAssignment>();
    for (var entry : state.collections().values()) {
      var config = entry.config().withOptimizers(optimizers);
      entry.shardIds().stream()
          .filter(shard -> entry.stateAt(self, shard).isEmpty())
          .map(shard -> assignment(entry, shard, config, ReplicaState.DEAD))
          .filter(isOnDisk)
          .forEach(found::add);
    }
    return found;
  }
}
