package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.NoResponseException;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.write.WriteRetryRules.Action;
import io.sampo.cluster.data.routing.write.WriteRetryRules.Failure;
import io.sampo.cluster.data.routing.write.WriteRetryRules.LeaderState;
import io.sampo.runtime.Futures;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.shard.replication.LeaderWrite;
import io.sampo.storage.io.CpuQuota;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Routes one write to a replica that leads it, and tries others until one succeeds or the write's
/// time is up. An instance serves one write, on the peer that has received it.
///
/// ## Terms
///
/// - The *leader* is the replica that stamps the write and replicates it.
/// - A *candidate* is an in-sync replica that could lead it. The write's ordering and the peers'
///   health rank the candidates in a {@link WriteLeaderCandidateQueue}.
/// - An *attempt* offers the write to one candidate, and a *round* is one pass through a queue.
/// - A {@link Handover} goes with each attempt on another peer. It holds the *start deadline*,
///   after which that peer must drop the write instead of stamping it.
///
/// ## States
///
/// | from | to | when |
/// |---|---|---|
/// | | Choosing | {@link #run} of a write without a handover |
/// | | Leading | {@link #run} of a write with one; any error goes back to its sender |
/// | Choosing | Leading | The first candidate is the local replica. |
/// | Choosing | Forwarding | The first candidate is on another peer. |
/// | Choosing | Pausing | There is no candidate, or too few replicas are in sync. |
/// | Leading, Forwarding | Done | The leader returns a result. |
/// | Leading, Forwarding | Deciding | The candidate returns an error, or cannot be reached. |
/// | Forwarding | Expiring | The request may have arrived, but there is no response. |
/// | Expiring | Deciding | The start deadline has passed. |
/// | Deciding | Leading, Forwarding | `DEFER`, `SKIP` or `REPEAT` |
/// | Deciding | Pausing | `RESTART` or `AWAIT_LOCAL` |
/// | Deciding | Failed | `FAIL` or `FAIL_STRONG` |
/// | Pausing | Choosing, Leading | After 20 ms; to Leading for `AWAIT_LOCAL` |
/// | Pausing | Failed | The write has waited for its limit. |
///
/// The state is the step that the chain of futures has reached, and no field holds it. {@link
/// WriteRetryRules} has the table of decisions. Each round begins by asking the {@link
/// ReshardingWriteFence}, and fails with a {@link PointsMovedException} if the points have moved.
///
/// ## Invariants
///
/// - No attempt can start after a later one has, or after this class has reported a failure. That
///   is why Expiring waits out the deadline, and a local attempt that has timed out is cancelled.
/// - A write is forwarded at most once, and never to this peer, so it cannot travel in a circle.
/// - A queue is never empty: its last candidate is neither deferred nor skipped.
/// - Only the local replica is awaited, and only a remote one is marked Dead for its silence.
/// - An error says that the write has no effect only while {@link #mayHaveRun} is false.
///
/// See `docs/contributing/protocols.md#writes`, with its sections on start deadlines and retries.
public final class LeaderWriteRouter {

  /** How long to wait for the response to a write that was forwarded to another peer. */
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(60);

  /**
   * How long a peer has to start a forwarded write before the sender may try another leader. This
   * exceeds typical process pauses. It is kept short, because clients wait this long when a peer is
   * down.
   */
  private static final Duration START_TIMEOUT = Duration.ofMillis(300);

  /** A busy leader gets this many times as long to start the next attempt. */
  private static final int START_TIMEOUT_GROWTH = 4;

  /**
   * How long a write waits for a leader replica to become available, for example while restarted
   * replicas are catching up. The last candidate has as long to start it.
   */
  private static final Duration LEADER_WAIT_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofSeconds(5));

  /** A deadline that has not passed this long after its timeout is on a clock that was set back. */
  private static final Duration MAX_CLOCK_DRIFT = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final ReplicaId id;
  private final RouterDependencies dependencies;
  private final HungDiskTimeout hungDisk;
  private final ShardWriteRequest write;
  private final WriteOptions options;
  private final LocalWrite localWrite;
  private final Optional<Handover> handover;
  private final long startNanos;

  // The fields below are volatile because attempts run on different threads. They need no lock,
  // because attempts run one after another.

  /**
   * The error of the last remote candidate that this round has skipped. It is reported if the local
   * replica, as the last candidate, does not become ready. Each round clears it.
   */
  private volatile Optional<Rejection> failedElsewhere = Optional.empty();

  /**
   * The shard's epoch when this round's candidates were ranked, or on the sender of the handover.
   * It tells the leader which election the choice was based on.
   */
  private volatile long seenEpoch;

  /** The start deadline of the latest forwarded attempt, on the monotonic clock. */
  private volatile long deadlineNanos;

  /**
   * The leader of an earlier attempt that may have started, or {@code null}. It makes the next
   * leader look for that attempt's receipt before it runs the write. It is never cleared.
   */
  private volatile @Nullable PeerId previous;

  /**
   * True once an attempt may have taken effect, and never reset. Unlike {@link #previous}, it is
   * not set by an attempt that was rejected for too few in-sync replicas, and is set by {@link
   * #retry}.
   */
  private volatile boolean mayHaveRun;

  /** True once a round has ended in {@code RESTART}. Only the first gets the longest wait. */
  private volatile boolean restarted;

  /**
   * The start timeout of the next forwarded attempt, if the last one ended in {@code REPEAT}.
   * Invariant: it is at most {@link #FORWARD_TIMEOUT}.
   */
  private volatile Optional<Duration> extendedTimeout = Optional.empty();

  /**
   * Prepares a write without starting it.
   *
   * @param handover the terms of the peer that forwarded it; empty for this peer's own write
   */
  public LeaderWriteRouter(
      ReplicaId id,
      RouterDependencies dependencies,
      HungDiskTimeout hungDisk,
      ShardWriteRequest write,
      WriteOptions options,
      Optional<Handover> handover) {
    this.id = id;
    this.dependencies = dependencies;
    this.hungDisk = hungDisk;
    this.write = write;
    this.options = options;
    this.localWrite = new LocalWrite(id, dependencies, write, options);
    this.handover = handover;
    this.startNanos = dependencies.scheduler().nanoTime();
  }

  /** Routes the write to its leader replica and returns the result for the client. */
  public CompletionStage<UpdateResult> run() {
    return attempt()
        .exceptionallyCompose(failure ->
            mayHaveRun && Futures.cause(failure) instanceof RejectedException rejected
                ? CompletableFuture.failedFuture(asUncertain(rejected))
                : CompletableFuture.failedFuture(failure));
  }

  /** Adds to the error of an outage that an attempt may have run. The first peer does that. */
  private RejectedException asUncertain(RejectedException error) {
    if (isTooFewInSync(error)) {
      return new RejectedException(
          ReplicaRoutingAndConsistencyRules.tooFewLogged(id, dependencies.sets().of(id)));
    }
    var rejection = error.rejection();
    return handover.isEmpty()
            && (rejection instanceof Rejection.Unavailable
                || rejection instanceof Rejection.ShardUnavailable)
        ? new RejectedException(rejection.about("the update's result is unknown"))
        : error;
  }

  /** Like {@link #run}, for a write of which an earlier attempt may have run. */
  public CompletionStage<UpdateResult> retry() {
    mayHaveRun = true;
    return run();
  }

  private boolean isTooFewInSync(Throwable error) {
    return error instanceof RejectedException rejected
        && rejected
            .rejection()
            .equals(ReplicaRoutingAndConsistencyRules.tooFewInSync(id, dependencies.sets().of(id)));
  }

  private CompletionStage<UpdateResult> attempt() {
    var outOfService = dependencies.outOfService();
    if (outOfService.isPresent()) {
      return reject(outOfService.get());
    }
    if (!dependencies.fence().admits(id, write)) {
      return CompletableFuture.failedFuture(new PointsMovedException());
    }
    return handover.map(this::leadForwarded).orElseGet(this::startRound);
  }

  /** Leads a write whose sender has chosen this peer. If that fails, the sender chooses again. */
  private CompletionStage<UpdateResult> leadForwarded(Handover terms) {
    seenEpoch = Objects.requireNonNull(terms.epoch());
    previous = terms.previous();
    return localLeader().map(this::lead).orElseGet(() -> reject(notLeading()));
  }

  /** Lists the candidates by the current catalog and health, and tries the first. */
  private CompletionStage<UpdateResult> startRound() {
    var set = dependencies.sets().of(id);
    var refusal = dependencies.lead().refusal(id, localWrite.order(set));
    if (refusal.isPresent()) {
      return retryLater(refusal.get());
    }
    var order =
        ReplicaRoutingAndConsistencyRules.leaders(
            set, ordering(set), peer -> dependencies.peers().fitness(PeerUse.LEAD, peer));
    if (order.isEmpty()) {
      return retryLater(
          new Rejection.Unavailable(
              "The replica set for shard %s has no active replica".formatted(id.shard())));
    }
    // A write that is sent to a peer that is down could not be reported as having no effect.
    if (write instanceof ShardWriteRequest.Points
        && !ReplicaRoutingAndConsistencyRules.hasMinInSync(
            set, peer -> dependencies.peers().allows(PeerUse.REPLICATE, peer))) {
      dependencies.lacksReplicas().accept(id);
      return retryLater(ReplicaRoutingAndConsistencyRules.tooFewInSync(id, set));
    }
    seenEpoch = set.leader().epoch();
    failedElsewhere = Optional.empty();
    var leaders = WriteLeaderCandidateQueue.of(order);
    if (ordering(set) != Ordering.STRONG) {
      return tryLeader(leaders);
    }
    // A candidate is in sync, so the list of regular replicas is not empty.
    var highest = set.regular().getLast();
    return order.contains(highest) || highest.equals(set.self())
        ? tryLeader(leaders)
        : requireRunning(highest).thenCompose(_ -> tryLeader(leaders));
  }

  /**
   * Fails a strongly ordered write if the highest peer does not respond. Its heartbeats can be
   * recent although it has crashed and its replica is Dead.
   */
  private CompletionStage<?> requireRunning(PeerId highest) {
    return dependencies
        .others()
        .visibility(highest, id)
        .handle((_, failure) -> {
          if (failure != null && Futures.cause(failure) instanceof NoResponseException lost) {
            throw new RejectedException(strongFailure(highest, lost.rejection().text()));
          }
          return null;
        });
  }

  private static Rejection strongFailure(PeerId leader, String cause) {
    return new Rejection.Internal(
        "Failed to apply update with Strong ordering via leader peer %s: %s"
            .formatted(leader, cause));
  }

  /** Returns the ordering by which the leader is chosen. */
  private Ordering ordering(ReplicaSet set) {
    if (options.ordering() == Ordering.STRONG && !set.settings().isLinearizable()) {
      return Ordering.STRONG;
    }
    return localWrite.order(set) == LeaderWrite.Order.NONE ? Ordering.WEAK : Ordering.MEDIUM;
  }

  private CompletionStage<UpdateResult> tryLeader(WriteLeaderCandidateQueue leaders) {
    return leaders.first().equals(dependencies.sets().self())
        ? leadLocally(leaders)
        : forward(leaders);
  }

  private CompletionStage<UpdateResult> forward(WriteLeaderCandidateQueue leaders) {
    var set = dependencies.sets().of(id);
    var leader = leaders.first();
    assert handover.isEmpty() : "a forwarded write is forwarded again";
    assert !leader.equals(set.self()) : "a write is forwarded to its own peer";
    // With no other candidate, waiting for a paused leader is the write's only chance.
    boolean patient = !leaders.hasNext() && ordering(set) != Ordering.STRONG;
    var usual = patient ? leaderWaitTimeout() : START_TIMEOUT;
    var startTimeout = extendedTimeout.orElse(usual);
    assert startTimeout.compareTo(FORWARD_TIMEOUT) <= 0 : "the deadline outlasts the request";
    deadlineNanos = dependencies.scheduler().nanoTime() + startTimeout.toNanos();
    var terms = newHandover(startTimeout);
    return dependencies
        .others()
        .write(
            leader,
            id,
            write,
            options,
            terms,
            FORWARD_TIMEOUT,
            patient ? leaderWaitTimeout() : Duration.ZERO)
        .exceptionallyCompose(
            failure -> onRemoteError(leaders, terms, startTimeout, Futures.cause(failure)));
  }

  private Handover newHandover(Duration startTimeout) {
    var self = dependencies.sets().self();
    long endMillis = dependencies.peers().now().plus(startTimeout).toEpochMilli();
    return new Handover(self, endMillis, seenEpoch, previous);
  }

  /**
   * Returns the local replica if it can lead. The catalog is checked too: a replica that was just
   * marked Dead may not know it yet, and would evaluate conditional updates on stale points.
   */
  private Optional<ReplicaHandle> localLeader() {
    var replica = dependencies.here().apply(id);
    replica.ifPresent(local -> local.freshness().markNeeded());
    return replica.filter(
        local -> local.leads() && stateOf(dependencies.sets().self()) == LeaderState.ACTIVE);
  }

  private CompletionStage<UpdateResult> lead(ReplicaHandle local) {
    if (wouldClaimInVain()) {
      return reject(
          new Rejection.InsufficientStorage(
              "the disk of peer %s is full".formatted(dependencies.sets().self())));
    }
    var condition = new StartCondition();
    return hungDisk
        .watch(localWrite.run(local, condition, seenEpoch, previous), timeout(), startNanos)
        .whenComplete((_, failure) -> {
          if (failure != null && !condition.cancel()) {
            rememberAttempt(dependencies.sets().self());
            mayHaveRun = true;
          }
        })
        .exceptionallyCompose(failure ->
            local.isDamaged() && hasOtherLeader()
                ? reject(
                    new Rejection.ShardUnavailable(
                        String.valueOf(Futures.cause(failure).getMessage())))
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Returns true if another replica can take over from a damaged local one. That one then counts as
   * not serving, so that even a strongly ordered write waits for its successor.
   */
  private boolean hasOtherLeader() {
    var set = dependencies.sets().of(id);
    return set.states().keySet().stream()
        .anyMatch(peer ->
            !peer.equals(set.self())
                && stateOf(peer) == LeaderState.ACTIVE
                && dependencies.peers().allows(PeerUse.LEAD, peer));
  }

  /**
   * Returns true if this peer would claim an epoch for a write that its full disk then rejects.
   * With all peers full, each such write would otherwise elect every replica in turn.
   */
  private boolean wouldClaimInVain() {
    return dependencies.peers().health(dependencies.sets().self()).disk() == PeerHealth.Disk.FULL
        && write instanceof ShardWriteRequest.Points points
        && !(points.part() instanceof UpdateRequest.Delete)
        && dependencies.sets().hasOthers(id)
        && localWrite.order(dependencies.sets().of(id)) != LeaderWrite.Order.NONE;
  }

  /**
   * Records an attempt that may have started. The next leader asks all in-sync replicas for it, but
   * a removed replica only if it is named.
   */
  private void rememberAttempt(PeerId leader) {
    if (previous == null || stateOf(leader) == LeaderState.REMOVED) {
      previous = leader;
    }
  }

  private Rejection notLeading() {
    return dependencies
        .here()
        .apply(id)
        .flatMap(ReplicaHandle::damage)
        .<Rejection>map(reason ->
            hasOtherLeader()
                ? new Rejection.ShardUnavailable(reason)
                : new Rejection.Internal("Failed to Update Points,  " + reason))
        .orElseGet(
            () -> new Rejection.ShardUnavailable("the replica of shard " + id.shard() + " starts"));
  }

  /** Tries to execute the write with the local replica as its leader. */
  private CompletionStage<UpdateResult> leadLocally(WriteLeaderCandidateQueue leaders) {
    var local = localLeader();
    if (local.isPresent()) {
      return lead(local.get())
          .exceptionallyCompose(failure -> {
            var error = Futures.cause(failure);
            return perform(decide(Failure.ofLocal(error), leaders), leaders, error);
          });
    }
    boolean awaitsSuccessor =
        ordering(dependencies.sets().of(id)) == Ordering.STRONG && hasOtherLeader();
    var action =
        decide(
            isDamaged() && !awaitsSuccessor ? Failure.LOCAL_DAMAGED : Failure.LOCAL_NOT_READY,
            leaders);
    return action == Action.FAIL
        ? reject(notLeading())
        : perform(action, leaders, new RejectedException(notLeading()));
  }

  private boolean isDamaged() {
    return dependencies.here().apply(id).flatMap(ReplicaHandle::damage).isPresent();
  }

  /** Retries or fails a forwarded write after the remote peer returned an error or timed out. */
  private CompletionStage<UpdateResult> onRemoteError(
      WriteLeaderCandidateQueue tried, Handover terms, Duration startTimeout, Throwable error) {
    var failure = hasTimedOut(error) ? Failure.PERMANENT : Failure.ofRemote(error);
    // If the last candidate is down, one that was only slow may still take the write.
    var leaders = failure == Failure.REMOTE_FAILED && !tried.hasNext() ? tried.restore() : tried;
    // The leader takes a deadline for expired until a heartbeat shows it that the clock was set
    // back.
    boolean isMisjudged =
        failure == Failure.REMOTE_NOT_SERVING && dependencies.peers().hasClockSteppedBack();
    if (failure == Failure.REMOTE_NOT_SERVING
        && (hasExpired(terms) || isMisjudged)
        && mayExtend(startTimeout)) {
      failure = Failure.REMOTE_LATE;
    }
    var action = decide(failure, leaders);
    extendedTimeout =
        action == Action.REPEAT
            ? Optional.of(shorter(startTimeout.multipliedBy(START_TIMEOUT_GROWTH), FORWARD_TIMEOUT))
            : Optional.empty();
    if (action == Action.SKIP && error instanceof RejectedException rejected) {
      failedElsewhere = Optional.of(rejected.rejection());
    }
    var lost = error instanceof NoResponseException e ? e : null;
    if (lost == null || lost.mayHaveArrived()) {
      rememberAttempt(leaders.first());
      mayHaveRun = mayHaveRun || !isTooFewInSync(error);
    }
    boolean mayStart = lost != null && lost.mayHaveArrived();
    if (isMisjudged && !mayStart) {
      return dependencies
          .scheduler()
          .pause(START_TIMEOUT)
          .thenCompose(_ -> perform(action, leaders, error));
    }
    return mayStart
        ? awaitExpiry(terms).thenCompose(_ -> perform(action, leaders, error))
        : perform(action, leaders, error);
  }

  /** Returns true if a leader has used up the timeout, which the next one would begin anew. */
  private boolean hasTimedOut(Throwable error) {
    return error instanceof RejectedException rejected
        && rejected.rejection() instanceof Rejection.Timeout
        && hasWaited(timeout());
  }

  private boolean mayExtend(Duration startTimeout) {
    return startTimeout.compareTo(FORWARD_TIMEOUT) < 0 && !hasWaited(timeout());
  }

  private Duration timeout() {
    return Objects.requireNonNullElse(options.timeout(), FORWARD_TIMEOUT);
  }

  private Action decide(Failure failure, WriteLeaderCandidateQueue leaders) {
    // The error of a peer that is down would hide that the disk is full.
    boolean hasNext =
        failure == Failure.DISK_FULL
            ? leaders.waiting().stream()
                .skip(1)
                .anyMatch(peer -> dependencies.peers().allows(PeerUse.LEAD, peer))
            : leaders.hasNext();
    return WriteRetryRules.decide(
        failure,
        hasNext,
        ordering(dependencies.sets().of(id)),
        stateOf(leaders.first()),
        failedElsewhere.isPresent());
  }

  private CompletionStage<UpdateResult> perform(
      Action action, WriteLeaderCandidateQueue leaders, Throwable error) {
    return switch (action) {
      case DEFER -> tryLeader(leaders.defer());
      case SKIP -> tryLeader(leaders.skip());
      case REPEAT -> tryLeader(leaders);
      case AWAIT_LOCAL -> {
        assert leaders.first().equals(dependencies.sets().self()) : "a remote replica is awaited";
        yield retryLater(failedElsewhere.orElseThrow(), restartTimeout(), () -> tryLeader(leaders));
      }
      case RESTART -> {
        // Slow attempts may have used up the default wait before the leader changed.
        var limit = restarted || options.timeout() != null ? restartTimeout() : FORWARD_TIMEOUT;
        restarted = true;
        yield retryLater(((RejectedException) error).rejection(), limit, this::attempt);
      }
      case FAIL_STRONG -> {
        assert !leaders.first().equals(dependencies.sets().self()) : "this peer counts as silent";
        var cause =
            error instanceof RejectedException e
                ? e.rejection().text()
                : String.valueOf(error.getMessage());
        if (error instanceof NoResponseException || !(error instanceof RejectedException)) {
          dependencies
              .deactivation()
              .deactivate(id, leaders.first(), "it failed to lead a write: " + cause);
        }
        yield reject(strongFailure(leaders.first(), cause));
      }
      case FAIL ->
          error instanceof NoResponseException && dependencies.peers().hasHungDisk(leaders.first())
              ? reject(Rejection.ShardUnavailable.hungDisk(leaders.first()))
              : CompletableFuture.failedFuture(error);
    };
  }

  private LeaderState stateOf(PeerId peer) {
    var state = dependencies.sets().of(id).states().get(peer);
    if (state == null) {
      return LeaderState.REMOVED;
    }
    return state.mayLeadWrites() ? LeaderState.ACTIVE : LeaderState.INACTIVE;
  }

  private boolean hasWaited(Duration time) {
    return dependencies.scheduler().nanoTime() - startNanos > time.toNanos();
  }

  /**
   * Decides whether the next step of a write may start. Every step is checked for a conflict with
   * resharding. Only the first is checked against the deadline of a forwarded write, because it
   * fixes the write's timestamp.
   */
  private final class StartCondition implements BooleanSupplier {
    private boolean started;
    private boolean cancelled;

    @Override
    public boolean getAsBoolean() {
      return start() && dependencies.fence().admits(id, write);
    }

    private synchronized boolean start() {
      started =
          started || (!cancelled && handover.filter(LeaderWriteRouter.this::hasExpired).isEmpty());
      return started;
    }

    /** Keeps the write from starting. Returns false if it has started already. */
    synchronized boolean cancel() {
      cancelled = true;
      return !started;
    }
  }

  /** A deadline on a clock that this peer does not know yet may have passed long ago. */
  private boolean hasExpired(Handover terms) {
    return !dependencies.peers().knowsClockOf(terms.giver())
        || dependencies.peers().hasPassed(Instant.ofEpochMilli(terms.endMillis()), terms.giver());
  }

  /** Waits until the peer that does not respond can no longer start the write. */
  private CompletionStage<Void> awaitExpiry(Handover terms) {
    long lateNanos = dependencies.scheduler().nanoTime() - deadlineNanos;
    // This peer's clock may be set while it waits, so its own deadline is also checked by the
    // timer.
    boolean expired =
        lateNanos > MAX_CLOCK_DRIFT.toNanos() || (hasExpired(terms) && lateNanos >= 0);
    return expired
        ? CompletableFuture.completedFuture(null)
        : dependencies.scheduler().pause(RETRY_DELAY).thenCompose(_ -> awaitExpiry(terms));
  }

  private Duration leaderWaitTimeout() {
    return shorter(
        LEADER_WAIT_TIMEOUT, Objects.requireNonNullElse(options.timeout(), LEADER_WAIT_TIMEOUT));
  }

  /** With a majority, a leader is on its way, so a client that allows it waits longer for one. */
  private Duration restartTimeout() {
    var timeout = options.timeout();
    return timeout != null && dependencies.peers().hasQuorum()
        ? shorter(timeout, FORWARD_TIMEOUT)
        : leaderWaitTimeout();
  }

  private CompletionStage<UpdateResult> retryLater(Rejection orElse) {
    return retryLater(orElse, leaderWaitTimeout(), this::attempt);
  }

  /**
   * Retries the write by running {@code attempt} after a pause. Fails with {@code orElse} if the
   * write has waited for {@code limit}.
   */
  private CompletionStage<UpdateResult> retryLater(
      Rejection orElse, Duration limit, Supplier<CompletionStage<UpdateResult>> attempt) {
    if (hasWaited(limit)) {
      return reject(orElse);
    }
    return dependencies.scheduler().pause(RETRY_DELAY).thenCompose(_ -> attempt.get());
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private static CompletionStage<UpdateResult> reject(Rejection rejection) {
    return RejectedException.failed(rejection);
  }
}
