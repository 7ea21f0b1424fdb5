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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the catalog which replicas this peer must host, and sends the changes to the actor
 * that opens and removes them. Thread-safe.
 *
 * <p>A replica that was moved or dropped may hold the only copy of a write, or of its shard. It
 * stays open as a Dead one until it is {@linkplain #dismiss dismissed}, or its shard is gone.
 */
public final class ReplicaAssignmentPublisher {

  private final Catalog catalog;
  private final ShardFolders folders;
  private final PeerId self;
  private final OptimizersConfig optimizers;
  private final Consumer<LocalReplicaManager.Command.SetDesired> host;
  private final Set<ReplicaId> hosted = new HashSet<>();

  /** Completes when the replicas that this peer had at its start have opened. */
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  /** The catalog of the last call, or {@code null} before the first. */
  private @Nullable CatalogState published;

  /**
   * Creates the publisher without sending anything.
   *
   * @param optimizers this peer's overrides of the collections' optimizer settings
   */
  public ReplicaAssignmentPublisher(
      Catalog catalog,
      ShardFolders folders,
      PeerId self,
      OptimizersConfig optimizers,
      Consumer<LocalReplicaManager.Command.SetDesired> host) {
    this.catalog = catalog;
    this.folders = folders;
    this.self = self;
    this.optimizers = optimizers;
    this.host = host;
  }

  /** Publishes each later change of the catalog that concerns the local replicas. */
  public void follow() {
    catalog.listenToCollections(_ -> publish(new CompletableFuture<>()));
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
    var removed = new ArrayList<ReplicaId>();
    for (var change : state.changesSince(previous == null ? CatalogState.EMPTY : previous)) {
      apply(change, wanted, removed);
    }
    published = state;
    var done = previous == null ? started : new CompletableFuture<Void>();
    done.runAfterBoth(started, () -> outcome.complete(null));
    if (wanted.isEmpty() && removed.isEmpty()) {
      done.complete(null);
    } else {
      host.accept(new LocalReplicaManager.Command.SetDesired(wanted, removed, done));
    }
  }

  /** Opens a replica that this peer has on its disk, although it is not assigned to it. */
  public synchronized void keep(ReplicaId id) {
    var state = published;
    if (state != null && state.hasShard(id) && hosted.add(id)) {
      var entry = state.require(id);
      var replica = dropped(entry, id.shard(), entry.config().withOptimizers(optimizers));
      host.accept(
          new LocalReplicaManager.Command.SetDesired(
              List.of(replica), List.of(), new CompletableFuture<>()));
    }
  }

  /** Closes a replica for good, unless it is assigned to this peer. */
  public synchronized void dismiss(ReplicaId id) {
    if (published != null && published.stateAt(self, id).isEmpty() && hosted.remove(id)) {
      host.accept(
          new LocalReplicaManager.Command.SetDesired(
              List.of(), List.of(id), new CompletableFuture<>()));
    }
  }

  /**
   * Collects the local replicas of a collection's changed shards. That includes a shard in a new
   * incarnation or with other payload indexes, which the manager checks although the assignment is
   * the same.
   */
  private void apply(
      CollectionChange change, List<LocalReplicaAssignment> wanted, List<ReplicaId> removed) {
    var entry = change.entry();
    var config = entry.config().withOptimizers(optimizers);
    for (var shard : change.shardsAffectedBy(one -> List.of(one.config(), one.indexes()))) {
      var id = entry.replica(shard);
      var state = entry.stateAt(self, shard);
      if (change.after() == null || !entry.hasShard(shard)) {
        if (hosted.remove(id)) {
          removed.add(id);
        }
      } else if (state.isPresent()) {
        hosted.add(id);
        wanted.add(assignment(entry, shard, config, state.get()));
      } else if (hosted.contains(id)) {
        wanted.add(dropped(entry, shard, config));
      }
    }
  }

  private LocalReplicaAssignment dropped(
      CollectionEntry entry, ShardId shard, CollectionConfig config) {
    return new LocalReplicaAssignment(
        entry.replica(shard), folders.of(entry, shard), config, ReplicaState.DEAD, false);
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
}
