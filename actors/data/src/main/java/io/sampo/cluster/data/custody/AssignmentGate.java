package io.sampo.cluster.data.custody;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.hosting.LocalReplicaManager.Command.SetDesired;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.io.StorageException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Holds back the assignments of new and newly filled replicas until a starting peer has caught up.
 * Otherwise the replay of an old transfer would create an empty replica, and then activate it.
 * Thread-safe.
 */
final class AssignmentGate {
  private static final Duration POLL = Duration.ofMillis(50);

  /** Bounds the wait beside a majority to 30 s, in case this peer never has the latest catalog. */
  private static final int MAX_POLLS = 600;

  private final ClusterMembershipView peers;
  private final Predicate<LocalReplicaAssignment> isSettled;
  private final Consumer<LocalReplicaManager.Command> host;
  private final Map<ReplicaId, LocalReplicaAssignment> held = new LinkedHashMap<>();

  /** The held replicas whose files could not be examined. */
  private final Set<ReplicaId> unknown = new HashSet<>();

  private volatile boolean isOpen;
  private int polls;

  /** Creates the gate; {@code isSettled} tests whether a replica need not wait, and may fail. */
  AssignmentGate(
      ClusterMembershipView peers,
      Predicate<LocalReplicaAssignment> isSettled,
      Consumer<LocalReplicaManager.Command> host) {
    this.peers = peers;
    this.isSettled = isSettled;
    this.host = host;
  }

  /** Returns true once this peer has caught up with the catalog since its start. */
  boolean isOpen() {
    return isOpen;
  }

  /** Opens the gate as soon as the peer has caught up, and then runs {@code onOpen}. */
  synchronized void start(Scheduler scheduler, Executor executor, Runnable onOpen) {
    polls += peers.hasQuorum() ? 1 : 0;
    if (tryOpen()) {
      executor.execute(onOpen);
    } else {
      var retried = unknown.stream().map(held::get).filter(Objects::nonNull).toList();
      if (!retried.isEmpty()) {
        pass(new SetDesired(retried, List.of(), new CompletableFuture<>()));
      }
      scheduler.later(POLL, executor, () -> start(scheduler, executor, onOpen));
    }
  }

  private boolean tryOpen() {
    isOpen = isOpen || polls > MAX_POLLS || (peers.isUpToDate() && !peers.mayHaveMissedMetadata());
    if (isOpen && !held.isEmpty()) {
      host.accept(new SetDesired(List.copyOf(held.values()), List.of(), new CompletableFuture<>()));
      held.clear();
    }
    return isOpen;
  }

  /** Sends a change to the replica manager, without the assignments that must wait. */
  synchronized void pass(SetDesired change) {
    change.removed().forEach(held::remove);
    change.replicas().forEach(replica -> held.remove(replica.id()));
    if (tryOpen()) {
      host.accept(change);
      return;
    }
    change.replicas().stream()
        .filter(this::mustWait)
        .forEach(replica -> held.put(replica.id(), replica));
    var others =
        change.replicas().stream().filter(replica -> !held.containsKey(replica.id())).toList();
    host.accept(new SetDesired(others, change.removed(), change.outcome()));
  }

  private boolean mustWait(LocalReplicaAssignment replica) {
    try {
      unknown.remove(replica.id());
      return !isSettled.test(replica);
    } catch (StorageException _) {
      unknown.add(replica.id());
      return true;
    }
  }
}
