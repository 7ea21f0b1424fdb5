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
 * One write on its way to the replica at which it begins. Where no order is asked for, every
 * replica that has all will do, and the next one is tried when one is gone or not ready; the write
 * may then have been done twice, which clients cannot tell from once.
 */
final class WritePath {
  /** As long as a request between peers may take. */
  private static final Duration LONGEST_UPDATE = Duration.ofSeconds(60);

  /**
   * A write that was handed on begins in this time, or not at all if another peer can be asked: it
   * is short, as the client waits for it when a peer is gone, and longer than usual pauses.
   */
  private static final Duration LONGEST_HANDOVER = Duration.ofMillis(300);

  /** Right after a start replicas make sure that they have all; a write waits for it so long. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  /** Peers that work hear of an agreement within so long of each other. */
  private static final Duration LONGEST_NEWS = Duration.ofSeconds(1);

  private static final Duration POLL = Duration.ofMillis(20);

  private final ReplicaId id;
  private final ShardRouter.Dependencies dependencies;
  private final ShardWrite write;
  private final WriteOptions options;
  private final int hops;
  private final Optional<Handover> handover;
  private final long begunNanos;

  /** Why another peer has failed it, since the leaders were last looked up. */
  private volatile Optional<Refusal> failedElsewhere = Optional.empty();

  /**
   * Has not begun yet.
   *
   * @param hops how often it may still be handed on
   * @param handover until when it may begin here; empty if nobody else will be asked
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

  /** Takes it there; the answer is the client's. */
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
      return later( // one of them is just about to hear what was agreed on, or to begin with it
          new Refusal.Internal("the peers do not agree on who leads shard " + id.shard()));
    }
    var next = handover.or(() -> leaders.hasNext() ? Optional.of(handover()) : Optional.empty());
    return dependencies
        .others()
        .write(leader, id, write, options, hops - 1, next, LONGEST_UPDATE)
        .exceptionallyCompose(failure -> lost(leaders, next, Failures.cause(failure)));
  }

  /** It is the turn of this peer's replica. */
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
    // Those that have failed are not asked again while this one is waited for.
    return failedElsewhere
        .filter(_ -> mayLead())
        .map(why -> later(why, () -> go(leaders)))
        .orElseGet(() -> notHere(damage));
  }

  /**
   * Whether to give a write back to a peer that had not heard of the move, and looks for its way
   * anew then. One in an order is held until that peer has heard, which would else take this one
   * for failed.
   */
  private boolean hasMovedAway() {
    var sets = dependencies.sets();
    return !sets.of(id).states().containsKey(sets.self())
        && (options.ordering() == Ordering.WEAK || hasWaited(LONGEST_NEWS));
  }

  /**
   * The replica hears a little later than its peer that it is Dead. Meanwhile it would check
   * conditions against old points.
   */
  private boolean mayLead() {
    return !hasRetired(dependencies.sets().self());
  }

  private boolean hasWaited(Duration time) {
    return dependencies.scheduler().nanoTime() - begunNanos > time.toNanos();
  }

  /** A large write begins once, and then goes on in pieces, unless its points have moved. */
  private final class Beginning implements BooleanSupplier {
    private boolean begun;

    @Override
    public boolean getAsBoolean() {
      begun |= handover.filter(WritePath.this::isOver).isEmpty();
      return begun && dependencies.gate().admits(id, write);
    }
  }

  /** This peer is to lead, and its replica does not. */
  private CompletionStage<UpdateResult> notHere(Optional<String> damage) {
    var sets = dependencies.sets();
    var state = sets.of(id).states().get(sets.self());
    if (options.ordering() == Ordering.STRONG && state != null && !state.isUpdateTruth()) {
      // All of them come by here, so that whoever is given them has them in one order too.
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

  /** Nobody begins the write any more when this is complete. */
  private CompletionStage<Void> over(Handover of) {
    return isOver(of)
        ? CompletableFuture.completedFuture(null)
        : dependencies.scheduler().pause(POLL).thenCompose(_ -> over(of));
  }

  /** A replica that was deactivated or moved away, and did not know it, hands the write on. */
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

  /** Whether all have agreed meanwhile that this peer's replica leads no writes. */
  private boolean hasRetired(PeerId leader) {
    var state = dependencies.sets().of(id).states().get(leader);
    return state == null || !state.isUpdateTruth();
  }

  /** That peer could not do it, or did not say. */
  private CompletionStage<UpdateResult> lost(
      LeaderQueue leaders, Optional<Handover> given, Throwable why) {
    // An overloaded leader is healthy, and its peers would only send it the same write.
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
