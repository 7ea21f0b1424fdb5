package io.sampo.cluster.data.custody;

import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager.Command.SetDesired;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.StorageException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  private final Custody.Dependencies dependencies;
  private final Predicate<LocalReplicaAssignment> isSettled;
  private final Map<ReplicaId, LocalReplicaAssignment> held = new LinkedHashMap<>();

  /** The held replicas whose files could not be examined. */
  private final Set<ReplicaId> unknown = new HashSet<>();

  private volatile boolean isOpen;
  private int polls;

  /** Creates the gate; {@code isSettled} tests whether a replica need not wait, and may fail. */
  AssignmentGate(Custody.Dependencies dependencies, Predicate<LocalReplicaAssignment> isSettled) {
    this.dependencies = dependencies;
    this.isSettled = isSettled;
  }

  /** Returns true once this peer has caught up with the catalog since its start. */
  boolean isOpen() {
    return isOpen;
  }

  /** Opens the gate as soon as the peer has caught up, and then runs {@code onOpen}. */
  synchronized void start(Runnable onOpen) {
    polls += dependencies.probe().peers().hasQuorum() ? 1 : 0;
    if (tryOpen()) {
      dependencies.executor().execute(onOpen);
    } else {
      var retried = unknown.stream().map(held::get).filter(Objects::nonNull).toList();
      if (!retried.isEmpty()) {
        pass(assigning(retried));
      }
      dependencies.scheduler().later(POLL, dependencies.executor(), () -> start(onOpen));
    }
  }

  private boolean tryOpen() {
    var peers = dependencies.probe().peers();
    isOpen = isOpen || polls > MAX_POLLS || (peers.isUpToDate() && !peers.mayHaveMissedMetadata());
    if (isOpen && !held.isEmpty()) {
      dependencies.host().accept(assigning(List.copyOf(held.values())));
      held.clear();
    }
    return isOpen;
  }

  private static SetDesired assigning(List<LocalReplicaAssignment> replicas) {
    return new SetDesired(replicas, List.of(), new CompletableFuture<>());
  }

  /** Sends a change to the replica manager, without the assignments that must wait. */
  synchronized void pass(SetDesired change) {
    change.removed().forEach(held::remove);
    change.replicas().forEach(replica -> held.remove(replica.id()));
    if (tryOpen()) {
      dependencies.host().accept(change);
      return;
    }
    change.replicas().stream()
        .filter(this::mustWait)
        .forEach(replica -> held.put(replica.id(), replica));
    var others =
        change.replicas().stream().filter(replica -> !held.containsKey(replica.id())).toList();
    dependencies.host().accept(new SetDesired(others, change.removed(), change.outcome()));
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
