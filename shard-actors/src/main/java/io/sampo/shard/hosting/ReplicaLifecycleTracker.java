package io.sampo.shard.hosting;

import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that are assigned to this peer or are still being removed. Only the replica
 * manager's thread may use this class.
 *
 * <p>A directory belongs to one replica at a time: a new shard with the same name as a deleted
 * shard waits until the old replica is removed.
 */
final class ReplicaLifecycleTracker {
  private final Map<ReplicaId, ReplicaLifecycleState> replicas = new HashMap<>();

  /** The replicas of each directory, oldest first. A replica's directory never changes. */
  private final Map<Path, List<ReplicaLifecycleState>> byFolder = new HashMap<>();

  @Nullable ReplicaLifecycleState get(ReplicaId id) {
    return replicas.get(id);
  }

  void add(ReplicaLifecycleState replica) {
    replicas.put(replica.id(), replica);
    byFolder.computeIfAbsent(replica.desired().folder(), _ -> new ArrayList<>(1)).add(replica);
  }

  @Nullable ReplicaLifecycleState remove(ReplicaId id) {
    var removed = replicas.remove(id);
    if (removed != null) {
      byFolder.computeIfPresent(
          removed.desired().folder(),
          (_, users) -> users.remove(removed) && users.isEmpty() ? null : users);
    }
    return removed;
  }

  List<ReplicaLifecycleState> all() {
    return List.copyOf(replicas.values());
  }

  /** Returns true if another replica uses this replica's directory. */
  boolean isFolderTaken(ReplicaLifecycleState replica) {
    return inFolderOf(replica).stream().anyMatch(other -> other != replica);
  }

  /**
   * Returns a replica that could not open because {@code removed} was using the same directory, if
   * there is one.
   */
  Optional<ReplicaLifecycleState> waitsForFolderOf(ReplicaLifecycleState removed) {
    return inFolderOf(removed).stream().filter(other -> other.stage() == Stage.WAITING).findFirst();
  }

  private List<ReplicaLifecycleState> inFolderOf(ReplicaLifecycleState replica) {
    return byFolder.getOrDefault(replica.desired().folder(), List.of());
  }

  /**
   * Completes when each of these replicas is in its desired state or has failed to open. It then
   * fails if one has failed, or is not hosted on this peer.
   */
  CompletableFuture<Void> whenSettled(List<ReplicaId> ids) {
    return Futures.all(ids.stream().map(this::settled));
  }

  private CompletableFuture<Void> settled(ReplicaId id) {
    var replica = replicas.get(id);
    return replica != null ? replica.settled() : RejectedException.failed(ReplicaRemover.REMOVED);
  }
}
