package io.sampo.shard.actor;

import io.sampo.shard.actor.HostedReplica.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that are assigned to this peer or are still being removed. Confined to the host's
 * thread.
 *
 * <p>A directory belongs to one replica at a time: a new shard with the same name as a deleted
 * shard waits until the old replica is removed.
 */
final class HostedReplicaTable {
  private final Map<ReplicaId, HostedReplica> replicas = new HashMap<>();

  @Nullable HostedReplica get(ReplicaId id) {
    return replicas.get(id);
  }

  void add(HostedReplica replica) {
    replicas.put(replica.id(), replica);
  }

  @Nullable HostedReplica remove(ReplicaId id) {
    return replicas.remove(id);
  }

  List<HostedReplica> all() {
    return List.copyOf(replicas.values());
  }

  /** Returns the hosted replicas other than those with the given ids. */
  List<HostedReplica> without(Collection<ReplicaId> ids) {
    return replicas.values().stream().filter(replica -> !ids.contains(replica.id())).toList();
  }

  /** Returns true if another replica uses this replica's directory. */
  boolean isFolderTaken(HostedReplica replica) {
    return replicas.values().stream()
        .anyMatch(other -> other != replica && hasFolderOf(other, replica));
  }

  /** Returns a replica that is waiting for the directory of the removed one. */
  Optional<HostedReplica> waitsForFolderOf(HostedReplica removed) {
    return replicas.values().stream()
        .filter(other -> other.stage() == Stage.WAITING && hasFolderOf(other, removed))
        .findFirst();
  }

  private static boolean hasFolderOf(HostedReplica one, HostedReplica other) {
    return one.desired().folder().equals(other.desired().folder());
  }

  /**
   * Completes {@code outcome} when all given replicas have reached their state. Fails it if one
   * cannot be opened or is not hosted here.
   */
  void whenSettled(List<ReplicaId> ids, CompletableFuture<Void> outcome) {
    CompletableFuture.allOf(ids.stream().map(this::settled).toArray(CompletableFuture[]::new))
        .whenComplete(
            (_, failure) -> {
              if (failure == null) {
                outcome.complete(null);
              } else {
                outcome.completeExceptionally(failure);
              }
            });
  }

  /** Completes {@code outcome} when each replica is in its desired state or failed to open. */
  void whenSettledOrFailed(List<ReplicaId> ids, CompletableFuture<Void> outcome) {
    CompletableFuture.allOf(ids.stream().map(this::settled).toArray(CompletableFuture[]::new))
        .whenComplete((_, _) -> outcome.complete(null));
  }

  private CompletableFuture<Void> settled(ReplicaId id) {
    var replica = replicas.get(id);
    return replica != null
        ? replica.settled()
        : CompletableFuture.failedFuture(
            new RejectedException(new Rejection.ShardUnavailable("the shard was removed")));
  }
}
