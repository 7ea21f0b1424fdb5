package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One replica of this peer, between its first order and its removal: what is desired, how far the
 * host has got with it, and how often that failed. Of the host's thread, but for {@link #settle}
 * and {@link #fail}.
 */
final class HostedReplica {

  /** What the host is about to do with it, or has done. */
  enum Stage {
    OPENING,
    RUNNING,
    STOPPING,
    WAITING,
    LEFT_OUT,
    REMOVING
  }

  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final Duration LAST_PAUSE = Duration.ofSeconds(30);

  private DesiredReplica desired;
  private Stage stage = Stage.OPENING;
  private boolean wanted = true;
  private int failures;
  private @Nullable Throwable failure;

  /** Its damaged data were removed, so that it begins anew. */
  private boolean cleared;

  /** It was wanted again while it was removed. */
  private boolean again;

  /** It is stopped for this. */
  private @Nullable Adoption adoption;

  /** Completes when the replica is in the state that was desired first. */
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

  /** It is wanted still, maybe otherwise. */
  void desired(DesiredReplica next) {
    desired = next;
    cleared &= !next.state().isUpdateTruth();
  }

  /** It is wanted again, and is still to be removed before. */
  void desireAgain(DesiredReplica next) {
    desired = next;
    again = true;
    settled = new CompletableFuture<>();
  }

  /**
   * It is not wanted any more.
   *
   * @return whether it was until now
   */
  boolean unwant() {
    boolean before = wanted;
    again = false;
    wanted = false;
    return before;
  }

  /**
   * It was removed.
   *
   * @return whether it is wanted nevertheless, so that it begins anew
   */
  boolean comeBack() {
    wanted |= again;
    again = false;
    return wanted;
  }

  /**
   * Whether its damaged data are to be removed, because others give it all it lacks before it
   * serves; once, until it had all again.
   */
  boolean mayClear() {
    return !cleared
        && failure().filter(cause -> new OpenFailure(cause).isDiskFull()).isEmpty()
        && (desired.state() == ReplicaState.RECOVERY || desired.state() == ReplicaState.PARTIAL);
  }

  /** Its damaged data are removed now. */
  void clear() {
    cleared = true;
  }

  /** Whether its data are new, so that they cannot be damaged. */
  boolean isCleared() {
    return cleared;
  }

  /** Whether it may be empty though it has a log, see {@link ShardReplica#create}. */
  boolean mayBeginAnew() {
    return !desired.state().isUpdateTruth() && desired.state() != ReplicaState.INITIALIZING;
  }

  /** How often it failed. */
  int failures() {
    return failures;
  }

  /** Why the current attempt to open it has failed. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  void failure(@Nullable Throwable cause) {
    failure = cause;
  }

  /** It failed, and waits for so long before the next attempt: longer each time. */
  Duration pause() {
    stage = Stage.WAITING;
    long pauseMillis =
        Math.min(LAST_PAUSE.toMillis(), FIRST_PAUSE.toMillis() << Math.min(failures, 10));
    failures++;
    return Duration.ofMillis(pauseMillis);
  }

  /** It is to get other files once it is closed. */
  void adopt(Adoption wanted) {
    adoption = wanted;
    stage = Stage.STOPPING;
  }

  /** What it was closed for; once. */
  Optional<Adoption> takeAdoption() {
    var taken = Optional.ofNullable(adoption);
    adoption = null;
    return taken;
  }

  /** It is opened with other files: who asks from now on is told when it serves with them. */
  void begin() {
    settled = new CompletableFuture<>();
  }

  /** The next attempt: who asks from now on is told how that one ends. */
  void retry() {
    if (settled.isCompletedExceptionally()) {
      settled = new CompletableFuture<>();
    }
  }

  /** Completes when the replica is in the state that was desired first, or fails with why not. */
  CompletableFuture<Void> settled() {
    return settled;
  }

  /** It is in the state it was desired in, or never will be; any thread. */
  void settle() {
    settled.complete(null);
  }

  /** It cannot be opened; any thread. */
  void fail(Throwable why) {
    settled.completeExceptionally(why);
  }
}
