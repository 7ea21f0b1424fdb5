package io.sampo.shard.hosting;

import io.sampo.runtime.Backoff;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager.Command.Adopt;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.schema.CollectionConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replica manager's record of one local replica: its desired state, lifecycle stage and failure
 * count. Only the manager's thread may use it, except for {@link #settle} and {@link #fail}.
 */
final class ReplicaLifecycleState {

  /** Where a local replica is in its lifecycle, from opening to removal. */
  enum Stage {
    /** At startup, its summary is being read. */
    RESUMING,
    /** It waits for its turn to open. */
    QUEUED,
    OPENING,
    RUNNING,
    /** It is stopping because it is idle. */
    CLOSING,
    CLOSED,
    STOPPING,
    WAITING,
    LEFT_OUT,
    /** It is set aside, and a salvage is using its files. */
    HELD,
    REMOVING
  }

  private static final Backoff BACKOFF = Backoff.ofMillis(500, 30_000);

  private LocalReplicaAssignment desired;
  private Stage stage = Stage.OPENING;
  private boolean wanted = true;

  /** The configuration with which the engine was last opened or configured. */
  private CollectionConfig applied;

  private int failures;
  private @Nullable Throwable failure;

  /** True if the replica's damaged data was deleted so that it can start empty. */
  private boolean cleared;

  /** True if the replica was assigned to this peer again while it was being removed. */
  private boolean again;

  /**
   * The pending request to replace the replica's files, which runs once the replica has stopped.
   */
  private @Nullable Adopt adoption;

  /** Completes when the replica first reaches its desired state. */
  private volatile CompletableFuture<Void> settled = new CompletableFuture<>();

  ReplicaLifecycleState(LocalReplicaAssignment desired) {
    this.desired = desired;
    this.applied = desired.config();
  }

  ReplicaId id() {
    return desired.id();
  }

  LocalReplicaAssignment desired() {
    return desired;
  }

  Stage stage() {
    return stage;
  }

  void enter(Stage next) {
    stage = next;
  }

  /** Records the desired configuration as applied, and returns true if it has changed. */
  boolean applyConfig() {
    var before = applied;
    applied = desired.config();
    return !before.equals(applied);
  }

  CollectionConfig appliedConfig() {
    return applied;
  }

  boolean isWanted() {
    return wanted;
  }

  /** Updates the desired state and configuration. */
  void desired(LocalReplicaAssignment next) {
    desired = next;
    cleared &= !next.state().mayLeadWrites();
  }

  /**
   * Records that the replica was assigned to this peer again while being removed. It is recreated
   * after the removal finishes.
   */
  void reassign(LocalReplicaAssignment next) {
    desired = next;
    again = true;
    begin();
  }

  /** Unassigns the replica from this peer, and returns true if it was assigned. */
  boolean unassign() {
    boolean before = wanted;
    again = false;
    wanted = false;
    return before;
  }

  /** Returns true if the removed replica was assigned here again and must be recreated. */
  boolean isReassigned() {
    wanted |= again;
    again = false;
    return wanted;
  }

  /**
   * Returns true if the replica's damaged data may be deleted because a transfer will replace it.
   * Only one such deletion is allowed until the replica is in sync again.
   */
  boolean mayClear() {
    return !cleared
        && !isBlocked()
        && (desired.state() == ReplicaState.RECOVERY || desired.state() == ReplicaState.PARTIAL);
  }

  /** Returns true if the last attempt to open it has failed, but not because of its files. */
  boolean isBlocked() {
    return failure != null && new ReplicaOpenFailure(failure).isBlocked();
  }

  /** Records that the damaged data is being deleted. */
  void clear() {
    cleared = true;
  }

  /** Allows another deletion, because the last one has failed or other files are outdated. */
  void undoClear() {
    cleared = false;
  }

  /** Returns true if the replica's damaged data was deleted and replaced with an empty shard. */
  boolean isCleared() {
    return cleared;
  }

  /** Returns true if the replica may start without its segments, as a transfer will refill it. */
  boolean mayRestartEmpty() {
    return !desired.state().mayLeadWrites() && desired.state() != ReplicaState.INITIALIZING;
  }

  int failures() {
    return failures;
  }

  /** Returns the cause if the current attempt to open the replica has failed. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  void failure(@Nullable Throwable cause) {
    failure = cause;
  }

  /** Records a failure and returns the exponential backoff before the next attempt. */
  Duration nextBackoff() {
    stage = Stage.WAITING;
    failures++;
    return BACKOFF.after(failures);
  }

  /**
   * Stores a request to replace the replica's files. The request runs after the replica has closed.
   */
  void adopt(Adopt wanted) {
    adoption = wanted;
    stage = Stage.STOPPING;
  }

  /** Returns and clears the pending file replacement. */
  Optional<Adopt> takeAdoption() {
    var taken = Optional.ofNullable(adoption);
    adoption = null;
    return taken;
  }

  /**
   * Makes callers wait until the replica has reopened on new files. Those that wait already keep
   * waiting for the same outcome.
   */
  void begin() {
    if (settled.isDone()) {
      settled = new CompletableFuture<>();
    }
  }

  /** Clears a failure to open the replica, so that callers wait for the next attempt. */
  void retry() {
    if (settled.isCompletedExceptionally()) {
      settled = new CompletableFuture<>();
    }
  }

  /** Completes when the replica first reaches its desired state, or fails with the reason. */
  CompletableFuture<Void> settled() {
    return settled;
  }

  /** Signals that the replica has reached its desired state. Thread-safe. */
  void settle() {
    settled.complete(null);
  }

  /** Reports to waiting callers that the replica cannot be opened. Thread-safe. */
  void fail(Throwable cause) {
    settled.completeExceptionally(cause);
  }
}
