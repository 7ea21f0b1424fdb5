package io.sampo.cluster.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.core.ReplicaSetRules;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.model.WriteOptions.Ordering;
import io.sampo.storage.shard.Failures;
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
 * Routes one write to the replica that leads it. With weak ordering any in-sync replica can lead,
 * and the next is tried if one is down or not ready. A retry may apply the write twice, which is
 * safe because writes are idempotent.
 */
final class WritePath {
  /** Timeout of a forwarded write. */
  private static final Duration LONGEST_UPDATE = Duration.ofSeconds(60);

  /**
   * A forwarded write must start within this time if another peer could take over. It is longer
   * than typical pauses, but short because the client waits it out when a peer is down.
   */
  private static final Duration LONGEST_HANDOVER = Duration.ofMillis(300);

  /**
   * How long a write waits for a leader, for example while restarted replicas verify that they are
   * in sync.
   */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  /** The time within which healthy peers learn of a committed catalog change. */
  private static final Duration LONGEST_NEWS = Duration.ofSeconds(1);

  private static final Duration POLL = Duration.ofMillis(20);

  private final ReplicaId id;
  private final ShardRouter.Dependencies dependencies;
  private final ShardWrite write;
  private final WriteOptions options;
  private final int hops;
  private final Optional<Handover> handover;
  private final long begunNanos;

  /** The error from another peer since the leader candidates were last resolved. */
  private volatile Optional<Refusal> failedElsewhere = Optional.empty();

  /**
   * Prepares a write without starting it.
   *
   * @param hops how many more times the write may be forwarded
   * @param handover the deadline for starting it here; empty if the sender will not try another
   *     peer
   */
  WritePath(
      ReplicaId id,
      ShardRouter.Dependencies dependencies,
      ShardWrite write,
      WriteOptions options,
      int hops,
      Optional<Handover> handover) {
    this.id = id;
    this.dependencies = dependencies;
    this.write = write;
    this.options = options;
    this.hops = hops;
    this.handover = handover;
    this.begunNanos = dependencies.scheduler().nanoTime();
  }

  /** Routes the write to its leader replica and returns the result for the client. */
  CompletionStage<UpdateResult> go() {
    if (dependencies.peers().isRemoved()) {
      return refuse(ShardRouter.REMOVED);
    }
    if (!dependencies.gate().admits(id, write)) {
      return CompletableFuture.failedFuture(new PointsMovedException());
    }
    var set = dependencies.sets().of(id);
    var order = ReplicaSetRules.leaders(set, options.ordering(), dependencies.peers()::isAlive);
    if (order.isEmpty()) {
      return later(
          new Refusal.Internal(
              "The replica set for shard %s has no active replica".formatted(id.shard())));
    }
    failedElsewhere = Optional.empty();
    return go(LeaderQueue.of(order));
  }

  private CompletionStage<UpdateResult> go(LeaderQueue leaders) {
    if (handover.filter(this::isOver).isPresent()) {
      return refuse(new Refusal.ShardUnavailable("the write came too late"));
    }
    var leader = leaders.first();
    if (leader.equals(dependencies.sets().self())) {
      return here(leaders);
    }
    if (hops == 0 && hasMovedAway()) {
      return refuse(
          new Refusal.ShardUnavailable("the replica of shard " + id.shard() + " has moved away"));
    }
    if (hops == 0) {
      return later( // one of the peers is about to apply the latest catalog change
          new Refusal.Internal("the peers do not agree on who leads shard " + id.shard()));
    }
    var next = handover.or(() -> leaders.hasNext() ? Optional.of(handover()) : Optional.empty());
    return dependencies
        .others()
        .write(leader, id, write, options, hops - 1, next, LONGEST_UPDATE)
        .exceptionallyCompose(failure -> lost(leaders, next, Failures.cause(failure)));
  }

  /** Tries to lead the write on the local replica. */
  private CompletionStage<UpdateResult> here(LeaderQueue leaders) {
    var local = dependencies.here().apply(id);
    if (local.filter(ReplicaHandle::leads).isPresent() && mayLead()) {
      return dependencies
          .lead()
          .write(id, local.get(), write.draft(), options, new Beginning())
          .exceptionallyCompose(failure -> outdated(leaders, Failures.cause(failure)));
    }
    var damage = local.flatMap(ReplicaHandle::damage);
    if (leaders.hasNext()) {
      return go(damage.isEmpty() ? leaders.defer() : leaders.skip());
    }
    // Do not retry failed peers while waiting for the local replica.
    return failedElsewhere
        .filter(_ -> mayLead())
        .map(why -> later(why, () -> go(leaders)))
        .orElseGet(() -> notHere(damage));
  }

  /**
   * Returns true if the replica has moved away and the sender should route the write again. An
   * ordered write is held until the sender has learned of the move, or it would mark this peer as
   * failed.
   */
  private boolean hasMovedAway() {
    var sets = dependencies.sets();
    return !sets.of(id).states().containsKey(sets.self())
        && (options.ordering() == Ordering.WEAK || hasWaited(LONGEST_NEWS));
  }

  /**
   * Checks the catalog, because a replica learns slightly later that it is Dead and would evaluate
   * conditions on stale points.
   */
  private boolean mayLead() {
    return !hasRetired(dependencies.sets().self());
  }

  private boolean hasWaited(Duration time) {
    return dependencies.scheduler().nanoTime() - begunNanos > time.toNanos();
  }

  /**
   * Decides whether the next chunk of a write may start. The forwarding deadline applies only to
   * the first chunk; the resharding fence applies to all.
   */
  private final class Beginning implements BooleanSupplier {
    private boolean begun;

    @Override
    public boolean getAsBoolean() {
      begun |= handover.filter(WritePath.this::isOver).isEmpty();
      return begun && dependencies.gate().admits(id, write);
    }
  }

  /** Handles the case that this peer should lead the write but its replica cannot. */
  private CompletionStage<UpdateResult> notHere(Optional<String> damage) {
    var sets = dependencies.sets();
    var state = sets.of(id).states().get(sets.self());
    if (options.ordering() == Ordering.STRONG && state != null && !state.isUpdateTruth()) {
      // All strong writes pass through this peer, so the next leader receives them in one order.
      var handed = new WriteOptions(options.await(), Ordering.MEDIUM, options.timeout());
      return new WritePath(id, dependencies, write, handed, hops, handover).go();
    }
    if (damage.isEmpty()) {
      return later(new Refusal.ShardUnavailable("the replica of shard " + id.shard() + " starts"));
    }
    return switch (write) {
      case ShardWrite.Points _, ShardWrite.Moved _ ->
          refuse(new Refusal.Internal("Failed to Update Points,  " + damage.get()));
      case ShardWrite.Schema _ ->
          CompletableFuture.completedFuture(new UpdateResult(0L, UpdateResult.Status.COMPLETED));
    };
  }

  private Handover handover() {
    return new Handover(
        dependencies.sets().self(),
        dependencies.peers().now().plus(LONGEST_HANDOVER).toEpochMilli());
  }

  private boolean isOver(Handover of) {
    return dependencies.peers().hasPassed(Instant.ofEpochMilli(of.endMillis()), of.giver());
  }

  /** Completes once the forwarding deadline has passed, so the peer cannot start the write late. */
  private CompletionStage<Void> over(Handover of) {
    return isOver(of)
        ? CompletableFuture.completedFuture(null)
        : dependencies.scheduler().pause(POLL).thenCompose(_ -> over(of));
  }

  /** Tries the next leader if the local replica turns out to be deactivated or moved. */
  private CompletionStage<UpdateResult> outdated(LeaderQueue leaders, Throwable why) {
    if (!NotServedException.isOne(why)) {
      return CompletableFuture.failedFuture(why);
    }
    return leaders.hasNext() ? go(leaders.defer()) : again(why);
  }

  private CompletionStage<UpdateResult> again(Throwable why) {
    return why instanceof RefusedException refused
        ? later(refused.refusal())
        : CompletableFuture.failedFuture(why);
  }

  /** Returns true if, according to the catalog, the peer's replica cannot lead writes. */
  private boolean hasRetired(PeerId leader) {
    var state = dependencies.sets().of(id).states().get(leader);
    return state == null || !state.isUpdateTruth();
  }

  /** Handles an error or a missing response from the peer that the write was forwarded to. */
  private CompletionStage<UpdateResult> lost(
      LeaderQueue leaders, Optional<Handover> given, Throwable why) {
    // An overloaded leader is healthy, and another leader would replicate the write to it anyway.
    if (why instanceof PointsMovedException
        || (why instanceof RefusedException busy && busy.refusal() instanceof Refusal.Overloaded)) {
      return CompletableFuture.failedFuture(why);
    }
    boolean mayPass =
        !(why instanceof RefusedException refused)
            || refused.refusal().isTransient()
            || refused.refusal() instanceof Refusal.Precondition;
    if (!mayPass) {
      return CompletableFuture.failedFuture(why);
    }
    if (leaders.hasNext()) {
      if (why instanceof RefusedException refused && !NotServedException.isOne(why)) {
        failedElsewhere = Optional.of(refused.refusal());
      }
      return given
          .map(this::over)
          .orElse(CompletableFuture.completedFuture(null))
          .thenCompose(_ -> go(NotServedException.isOne(why) ? leaders.defer() : leaders.skip()));
    }
    if (NotServedException.isOne(why)
        && (options.ordering() == Ordering.WEAK || hasRetired(leaders.first()))) {
      return again(why);
    }
    var text = why instanceof RefusedException e ? e.refusal().text() : why.getMessage();
    return switch (options.ordering()) {
      case WEAK -> CompletableFuture.failedFuture(why);
      case MEDIUM, STRONG -> {
        dependencies.deactivation().deactivate(id, List.of(leaders.first()));
        yield refuse(
            new Refusal.Internal(
                "Failed to apply update with %s ordering via leader peer %s: %s"
                    .formatted(
                        options.ordering() == Ordering.MEDIUM ? "Medium" : "Strong",
                        leaders.first(),
                        text)));
      }
    };
  }

  private CompletionStage<UpdateResult> later(Refusal orElse) {
    return later(orElse, this::go);
  }

  private CompletionStage<UpdateResult> later(
      Refusal orElse, Supplier<CompletionStage<UpdateResult>> attempt) {
    var timeout = Objects.requireNonNullElse(options.timeout(), LONGEST_WAIT);
    if (hasWaited(LONGEST_WAIT) || hasWaited(timeout)) {
      return refuse(orElse);
    }
    return dependencies.scheduler().pause(POLL).thenCompose(_ -> attempt.get());
  }

  private static CompletionStage<UpdateResult> refuse(Refusal why) {
    return CompletableFuture.failedFuture(new RefusedException(why));
  }
}
