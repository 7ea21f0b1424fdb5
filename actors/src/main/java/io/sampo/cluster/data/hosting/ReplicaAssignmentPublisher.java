package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.LocalReplicaManager;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the catalog which replicas this peer must host, and sends the list to the actor that
 * opens and removes them. Only the shards that have changed are derived again. Thread-safe.
 */
public final class ReplicaAssignmentPublisher {
  private static final Comparator<ReplicaId> BY_ID =
      Comparator.comparing(ReplicaId::collection).thenComparingInt(id -> id.shard().value());

  private final Catalog catalog;
  private final ShardFolders folders;
  private final PeerId self;
  private final OptimizersConfig optimizers;
  private final Consumer<LocalReplicaManager.Command.SetDesired> host;
  private final DeferredReplicaDeleter departing;
  private final Predicate<LocalReplicaAssignment> isOnDisk;
  private final SortedMap<ReplicaId, LocalReplicaAssignment> assigned = new TreeMap<>(BY_ID);

  private @Nullable Published last;

  /**
   * The last list that was sent, besides {@link #assigned}.
   *
   * @param state the latest catalog for which that list is valid
   */
  private record Published(
      CatalogState state, List<LocalReplicaAssignment> leaving, CompletableFuture<Void> outcome) {}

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

  /**
   * Tells the local replica manager which replicas to keep open, unless none of their shards has
   * changed. Synchronized, so that an older list cannot arrive after a newer one.
   *
   * @param outcome completed once replicas have been opened and removed accordingly
   */
  public synchronized void publish(CompletableFuture<Void> outcome) {
    var state = catalog.state();
    var previous = last;
    var unassigned = new ArrayList<>(previous == null ? leftOver(state) : List.of());
    boolean changed = false;
    for (var change :
        state.changesSince(previous == null ? CatalogState.EMPTY : previous.state())) {
      changed |= apply(change, unassigned);
    }
    var leaving = departing.retain(unassigned, state, () -> publish(new CompletableFuture<>()));
    if (previous != null && !changed && leaving.equals(previous.leaving())) {
      last = new Published(state, leaving, previous.outcome());
      previous.outcome().thenRun(() -> outcome.complete(null));
      return;
    }
    last = new Published(state, leaving, outcome);
    var wanted = new ArrayList<>(assigned.values());
    wanted.addAll(leaving);
    host.accept(new LocalReplicaManager.Command.SetDesired(wanted, outcome));
  }

  /**
   * Updates the assignments of a collection, and returns true if a changed shard is or was local.
   * That includes a new incarnation, which the manager checks although the assignment is the same.
   */
  private boolean apply(CollectionChange change, List<LocalReplicaAssignment> unassigned) {
    var entry = change.entry();
    var config = entry.config().withOptimizers(optimizers);
    boolean changed = false;
    for (var shard : change.shardsAffectedBy(CollectionEntry::config)) {
      var id = entry.replica(shard);
      var state = entry.stateAt(self, shard).filter(_ -> change.after() != null);
      if (state.isPresent()) {
        assigned.put(id, assignment(entry, shard, config, state.get()));
        changed = true;
      } else if (assigned.containsKey(id)) {
        unassigned.add(assigned.remove(id));
        changed = true;
      }
    }
    return changed;
  }

  /**
   * Builds an assignment. Optimizers are disabled while a transfer fills the replica, because
   * indexes built during the transfer would be rebuilt before any search used them.
   */
  private LocalReplicaAssignment assignment(
      CollectionEntry entry, ShardId shard, CollectionConfig config, ReplicaState state) {
    return new LocalReplicaAssignment(
        entry.replica(shard),
        folders.of(entry, shard),
        entry.fullTransferTargets(shard).contains(self)
            ? config.withOptimizers(OptimizersConfig.OFF)
            : config,
        state,
        entry.shards().getOrDefault(shard.value(), Map.of()).size() == 1);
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
