package io.sampo.cluster.data.collection.routing;

import io.sampo.cluster.data.collection.routing.WriteRetryRules.Action;
import io.sampo.cluster.data.collection.routing.WriteRetryRules.Failure;
import io.sampo.cluster.data.collection.routing.WriteRetryRules.LeaderState;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.model.WriteOptions.Ordering;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Routes one write to a leader replica, which applies and replicates it. With weak ordering, any
 * in-sync replica can be the leader; if one is down or not ready, the next is tried. A retry may
 * apply the write twice, which is safe because writes are idempotent. {@link WriteRetryRules}
 * decides what follows a failure.
 */
final class LeaderWriteRouter {
  /** How long to wait for the response to a write that was forwarded to another peer. */
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(60);

  /**
   * How long a peer has to start a forwarded write before the sender may try another leader. This
   * exceeds typical process pauses. It is kept short, because clients wait this long when a peer is
   * down.
   */
  private static final Duration FORWARD_START_TIMEOUT = Duration.ofMillis(300);

  /**
   * How long a write waits for a leader replica to become available, for example while restarted
   * replicas are catching up.
   */
  private static final Duration LEADER_WAIT_TIMEOUT = Duration.ofSeconds(5);

  /** The time within which healthy peers learn of a committed catalog change. */
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final ReplicaId id;
  private final ShardRouter.Dependencies dependencies;
  private final ShardWriteRequest write;
  private final WriteOptions options;
  private final int hops;
  private final Optional<ForwardedWriteDeadline> handover;
  private final long startNanos;

  /** The error that a remote leader candidate returned in the current routing attempt, if any. */
  private volatile Optional<Rejection> failedElsewhere = Optional.empty();

  /**
   * Prepares a write without starting it.
   *
   * @param hops how many more times the write may be forwarded
   * @param handover the deadline for starting it here; empty if the sender will not try another
   *     peer
   */
  LeaderWriteRouter(
      ReplicaId id,
      ShardRouter.Dependencies dependencies,
      ShardWriteRequest write,
      WriteOptions options,
      int hops,
      Optional<ForwardedWriteDeadline> handover) {
    this.id = id;
    this.dependencies = dependencies;
    this.write = write;
    this.options = options;
    this.hops = hops;
    this.handover = handover;
    this.startNanos = dependencies.scheduler().nanoTime();
  }

  /** Routes the write to its leader replica and returns the result for the client. */
  CompletionStage<UpdateResult> attempt() {
    if (dependencies.peers().isRemoved()) {
      return reject(ShardRouter.REMOVED);
    }
    if (!dependencies.gate().admits(id, write)) {
      return CompletableFuture.failedFuture(new PointsMovedException());
    }
    var set = dependencies.sets().of(id);
    var order =
        ReplicaRoutingAndConsistencyRules.leaders(
            set, options.ordering(), dependencies.peers()::isAlive);
    if (order.isEmpty()) {
      return retryLater(
          new Rejection.Internal(
              "The replica set for shard %s has no active replica".formatted(id.shard())));
    }
    failedElsewhere = Optional.empty();
    return tryLeader(WriteLeaderCandidateQueue.of(order));
  }

  private CompletionStage<UpdateResult> tryLeader(WriteLeaderCandidateQueue leaders) {
    if (handover.filter(this::hasExpired).isPresent()) {
      return reject(new Rejection.ShardUnavailable("the write came too late"));
    }
    var leader = leaders.first();
    if (leader.equals(dependencies.sets().self())) {
      return leadLocally(leaders);
    }
    if (hops == 0 && hasMovedAway()) {
      return reject(
          new Rejection.ShardUnavailable("the replica of shard " + id.shard() + " has moved away"));
    }
    if (hops == 0) {
      // Peers disagree only until both have applied the latest catalog change.
      return retryLater(
          new Rejection.Internal("the peers do not agree on who leads shard " + id.shard()));
    }
    var next = handover.or(() -> leaders.hasNext() ? Optional.of(handover()) : Optional.empty());
    return dependencies
        .others()
        .write(leader, id, write, options, hops - 1, next, FORWARD_TIMEOUT)
        .exceptionallyCompose(
            failure -> onRemoteError(leaders, next, FutureExceptionUnwrapper.cause(failure)));
  }

  /** Tries to execute the write with the local replica as its leader. */
  private CompletionStage<UpdateResult> leadLocally(WriteLeaderCandidateQueue leaders) {
    var local = dependencies.here().apply(id);
    // Check the catalog too: a replica that was just marked Dead may not know it yet, and would
    // evaluate conditional updates on stale points.
    if (local.filter(ReplicaHandle::leads).isPresent()
        && stateOf(leaders.first()) == LeaderState.ACTIVE) {
      return dependencies
          .lead()
          .write(id, local.get(), write.draft(), options, new StartCondition())
          .exceptionallyCompose(
              failure -> {
                var error = FutureExceptionUnwrapper.cause(failure);
                return perform(decide(Failure.ofLocal(error), leaders), leaders, error);
              });
    }
    var damage = local.flatMap(ReplicaHandle::damage);
    var action =
        decide(damage.isEmpty() ? Failure.LOCAL_NOT_READY : Failure.LOCAL_DAMAGED, leaders);
    if (action == Action.FAIL && write instanceof ShardWriteRequest.Schema) {
      // A damaged replica must not block changes to the collection's schema.
      return CompletableFuture.completedFuture(new UpdateResult(0L, UpdateResult.Status.COMPLETED));
    }
    var error =
        damage
            .<Rejection>map(why -> new Rejection.Internal("Failed to Update Points,  " + why))
            .orElseGet(
                () ->
                    new Rejection.ShardUnavailable(
                        "the replica of shard " + id.shard() + " starts"));
    return perform(action, leaders, new RejectedException(error));
  }

  /** Retries or fails a forwarded write after the remote peer returned an error or timed out. */
  private CompletionStage<UpdateResult> onRemoteError(
      WriteLeaderCandidateQueue leaders,
      Optional<ForwardedWriteDeadline> deadline,
      Throwable error) {
    var action = decide(Failure.ofRemote(error), leaders);
    if (action == Action.SKIP && error instanceof RejectedException rejected) {
      failedElsewhere = Optional.of(rejected.rejection());
    }
    return (action == Action.SKIP || action == Action.DEFER) && deadline.isPresent()
        ? awaitExpiry(deadline.get()).thenCompose(_ -> perform(action, leaders, error))
        : perform(action, leaders, error);
  }

  private Action decide(Failure failure, WriteLeaderCandidateQueue leaders) {
    return WriteRetryRules.decide(
        failure,
        leaders.hasNext(),
        options.ordering(),
        stateOf(leaders.first()),
        failedElsewhere.isPresent());
  }

  private CompletionStage<UpdateResult> perform(
      Action action, WriteLeaderCandidateQueue leaders, Throwable error) {
    return switch (action) {
      case DEFER -> tryLeader(leaders.defer());
      case SKIP -> tryLeader(leaders.skip());
      case AWAIT_LOCAL -> retryLater(failedElsewhere.orElseThrow(), () -> tryLeader(leaders));
      case RESTART -> retryLater(((RejectedException) error).rejection());
      case FORWARD_AS_MEDIUM -> {
        var medium = new WriteOptions(options.await(), Ordering.MEDIUM, options.timeout());
        yield new LeaderWriteRouter(id, dependencies, write, medium, hops, handover).attempt();
      }
      case DEACTIVATE_LEADER -> {
        dependencies.deactivation().deactivate(id, List.of(leaders.first()));
        yield reject(
            new Rejection.Internal(
                "Failed to apply update with %s ordering via leader peer %s: %s"
                    .formatted(
                        options.ordering() == Ordering.MEDIUM ? "Medium" : "Strong",
                        leaders.first(),
                        error instanceof RejectedException e
                            ? e.rejection().text()
                            : error.getMessage())));
      }
      case FAIL -> CompletableFuture.failedFuture(error);
    };
  }

  private LeaderState stateOf(PeerId peer) {
    var state = dependencies.sets().of(id).states().get(peer);
    if (state == null) {
      return LeaderState.REMOVED;
    }
    return state.mayLeadWrites() ? LeaderState.ACTIVE : LeaderState.INACTIVE;
  }

  /**
   * Returns true if this peer's replica has been removed, so that the forwarding peer must send the
   * write elsewhere. With medium or strong ordering, returns true only after that peer has had time
   * to learn of the removal.
   */
  private boolean hasMovedAway() {
    return stateOf(dependencies.sets().self()) == LeaderState.REMOVED
        && (options.ordering() == Ordering.WEAK || hasWaited(PROPAGATION_TIMEOUT));
  }

  private boolean hasWaited(Duration time) {
    return dependencies.scheduler().nanoTime() - startNanos > time.toNanos();
  }

  /**
   * Decides whether the next chunk of a write may start. Every chunk is checked for a conflict with
   * resharding. Only the first chunk is checked against the deadline of a forwarded write.
   */
  private final class StartCondition implements BooleanSupplier {
    private boolean started;

    @Override
    public boolean getAsBoolean() {
      started |= handover.filter(LeaderWriteRouter.this::hasExpired).isEmpty();
      return started && dependencies.gate().admits(id, write);
    }
  }

  private ForwardedWriteDeadline handover() {
    return new ForwardedWriteDeadline(
        dependencies.sets().self(),
        dependencies.peers().now().plus(FORWARD_START_TIMEOUT).toEpochMilli());
  }

  private boolean hasExpired(ForwardedWriteDeadline of) {
    return dependencies.peers().hasPassed(Instant.ofEpochMilli(of.endMillis()), of.giver());
  }

  /**
   * Waits until a forwarded write's start deadline has passed. After that, the unresponsive peer
   * cannot start the write, so a retry on another peer is safe.
   */
  private CompletionStage<Void> awaitExpiry(ForwardedWriteDeadline of) {
    return hasExpired(of)
        ? CompletableFuture.completedFuture(null)
        : dependencies.scheduler().pause(RETRY_DELAY).thenCompose(_ -> awaitExpiry(of));
  }

  private CompletionStage<UpdateResult> retryLater(Rejection orElse) {
    return retryLater(orElse, this::attempt);
  }

  /**
   * Retries the write by running {@code attempt} after a pause. Fails with {@code orElse} if the
   * time limit for finding a leader has passed.
   */
  private CompletionStage<UpdateResult> retryLater(
      Rejection orElse, Supplier<CompletionStage<UpdateResult>> attempt) {
    var timeout = Objects.requireNonNullElse(options.timeout(), LEADER_WAIT_TIMEOUT);
    if (hasWaited(LEADER_WAIT_TIMEOUT) || hasWaited(timeout)) {
      return reject(orElse);
    }
    return dependencies.scheduler().pause(RETRY_DELAY).thenCompose(_ -> attempt.get());
  }

  private static CompletionStage<UpdateResult> reject(Rejection why) {
    return CompletableFuture.failedFuture(new RejectedException(why));
  }
}
