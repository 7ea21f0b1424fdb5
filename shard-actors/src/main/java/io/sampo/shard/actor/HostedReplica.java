package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The host's bookkeeping for one local replica: its desired state, its lifecycle stage and its
 * failure count. Confined to the host's thread, except for {@link #settle} and {@link #fail}.
 */
final class HostedReplica {

  /** The lifecycle stage of a replica in the host. */
  enum Stage {
    OPENING,
    RUNNING,
    STOPPING,
    WAITING,
    LEFT_OUT,
    REMOVING
  }

  private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  private DesiredReplica desired;
  private Stage stage = Stage.OPENING;
  private boolean wanted = true;
  private int failures;
  private @Nullable Throwable failure;

  /** True if the replica's damaged data was deleted so that it can start empty. */
  private boolean cleared;

  /** True if the replica was assigned to this peer again while it was being removed. */
  private boolean again;

  /**
   * The pending request to replace the replica's files, which runs once the replica has stopped.
   */
  private @Nullable ReplicaFileSwapRequest adoption;

  /** Completes when the replica first reaches its desired state. */
  private volatile CompletableFuture<Void> settled = new CompletableFuture<>();

  HostedReplica(DesiredReplica desired) {
    this.desired = desired;
  }

  ReplicaId id() {
    return desired.id();
  }

  DesiredReplica desired() {
    return desired;
  }

  Stage stage() {
    return stage;
  }

  void enter(Stage next) {
    stage = next;
  }

  boolean isWanted() {
    return wanted;
  }

  /** Updates the desired state and configuration. */
  void desired(DesiredReplica next) {
    desired = next;
    cleared &= !next.state().isUpdateTruth();
  }

  /** Records that the replica is assigned again. Its removal still completes first. */
  void desireAgain(DesiredReplica next) {
    desired = next;
    again = true;
    settled = new CompletableFuture<>();
  }

  /** Unassigns the replica from this peer, and returns true if it was assigned. */
  boolean unwant() {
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
   * Returns true if the replica's damaged data may be deleted, because a transfer will replace it.
   * After one deletion, returns false until the replica is back in sync.
   */
  boolean mayClear() {
    return !cleared
        && failure().filter(cause -> new ReplicaOpenFailure(cause).isDiskFull()).isEmpty()
        && (desired.state() == ReplicaState.RECOVERY || desired.state() == ReplicaState.PARTIAL);
  }

  /** Records that the damaged data is being deleted. */
  void clear() {
    cleared = true;
  }

  /** Returns true if the data was recreated empty, and so cannot be damaged. */
  boolean isCleared() {
    return cleared;
  }

  /** Returns true if the replica may start without its segments, as a transfer will refill it. */
  boolean mayRestartEmpty() {
    return !desired.state().isUpdateTruth() && desired.state() != ReplicaState.INITIALIZING;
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
    long pauseMillis =
        Math.min(MAX_BACKOFF.toMillis(), MIN_BACKOFF.toMillis() << Math.min(failures, 10));
    failures++;
    return Duration.ofMillis(pauseMillis);
  }

  /** Schedules a file replacement for when the replica is closed. */
  void adopt(ReplicaFileSwapRequest wanted) {
    adoption = wanted;
    stage = Stage.STOPPING;
  }

  /** Returns and clears the pending file replacement. */
  Optional<ReplicaFileSwapRequest> takeAdoption() {
    var taken = Optional.ofNullable(adoption);
    adoption = null;
    return taken;
  }

  /** Marks the replica as not ready, so that callers wait until it has reopened on new files. */
  void begin() {
    settled = new CompletableFuture<>();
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
  void fail(Throwable why) {
    settled.completeExceptionally(why);
  }
}
