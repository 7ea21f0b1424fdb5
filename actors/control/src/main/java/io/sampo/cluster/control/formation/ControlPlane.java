package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.formation.PekkoClusterJoinStateMachine.Action;
import io.sampo.cluster.control.formation.PekkoClusterJoinStateMachine.Observation;
import io.sampo.cluster.control.formation.PekkoClusterJoinStateMachine.Stage;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PekkoClusterGeneration;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.LeaderPollTimer;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.CpuQuota;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages this peer's membership in the *control cluster*, the Pekko cluster that hosts the
/// coordinator. One thread carries out the decisions of {@link PekkoClusterJoinStateMachine} and
/// {@link DowningRule} up to ten times per second, and every wait has a timeout.
///
/// ## Terms
///
/// - A *generation* is one forming of the control cluster. The Raft log numbers them, and only the
///   latest is valid.
/// - A *system* is one actor system of this peer. A downed one cannot join again, so it is
///   replaced.
///
/// ## Stages of a system
///
/// | from | to | when |
/// |---|---|---|
/// | | Outside | It has started. |
/// | Outside | Joining | This peer leads Raft and forms a generation, or joins at the leader. |
/// | Joining | Up | Pekko admits it. |
/// | any | Gone | It is downed or quarantined, or ends. |
/// | Joining, Up, Gone | replaced | It is gone or outdated, its join has failed, it stays apart from the leader, or this peer no longer belongs. |
///
/// ## Steps
///
/// 1. It starts a system if it has none, and observes its stage, Raft and the heartbeats.
/// 2. It forms, joins, hands over Raft, leaves or replaces the system, as the state machine
///    decides.
/// 3. If it is Up and leads Raft, it downs the members that the rule names. It first commits a Raft
///    entry, which proves that it has a majority, and then applies the rule again.
///
/// ## Invariants
///
/// - A peer has at most one current system, and a system joins at most one generation.
/// - A generation is committed before its first member joins it.
/// - Only a Raft leader downs a member, and never itself. So a minority never takes the coordinator
///   from the majority.
///
/// See `docs/contributing/protocols.md#health` for what makes a member unfit.
///
/// @param <T> the message type of the cluster singleton
public final class ControlPlane<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final Duration RAFT_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofSeconds(2));
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration FAST_GOSSIP_DURATION = Duration.ofSeconds(1);

  /** The minimum interval between leadership transfer attempts. */
  private static final Duration HAND_OVER_PAUSE = Duration.ofSeconds(1);

  private final Dependencies dependencies;
  private final Map<Long, Long> unreachableSince = new HashMap<>();
  private final LeaderPollTimer timer;
  private volatile @Nullable Thread thread;
  private volatile @Nullable LocalSystem<T> current;
  private volatile boolean closed;
  private volatile boolean leaving;
  private final AtomicInteger failedJoins = new AtomicInteger();
  private long handedOverNanos;
  private String waitingFor = "";

  /**
   * The collaborators of the control plane.
   *
   * @param systems creates a new actor system
   * @param isUnfit tests whether a member must not host the coordinator, and so is downed
   * @param eligible false while this peer should stay out of the control cluster
   * @param restarted called whenever the actor system is replaced after a failure
   */
  public record Dependencies(
      Supplier<ActorSystem<Void>> systems,
      RaftGroup group,
      ClusterStateHolder metadata,
      RaftProposalClient log,
      PeerLivenessTracker liveness,
      Predicate<MemberId> isUnfit,
      BooleanSupplier eligible,
      Scheduler scheduler,
      Runnable restarted) {}

  /** A control plane actor system and its proxy to the singleton. */
  public record Hosted<T>(ActorSystem<Void> system, ActorRef<T> singleton) {}

  /**
   * One actor system of this peer, with its Pekko cluster membership. A downed actor system cannot
   * rejoin, so it is replaced by a new instance.
   */
  private static final class LocalSystem<T> {
    final Hosted<T> hosted;
    final Cluster cluster;
    final Duration startup;
    volatile boolean quarantined;
    volatile long formation;
    volatile @Nullable MemberId joinedAt;
    Stage stage = Stage.OUTSIDE;
    volatile long stageNanos;

    /** Since when the Raft leader's actor system has been no reachable member, if it is none. */
    volatile @Nullable Long apartSinceNanos;

    LocalSystem(Hosted<T> hosted, Duration startup) {
      this.startup = startup;
      this.hosted = hosted;
      this.cluster = Cluster.get(hosted.system());
    }

    boolean isUp() {
      return cluster.selfMember().status().equals(MemberStatus.up());
    }

    Stream<Member> members() {
      return StreamSupport.stream(cluster.state().getMembers().spliterator(), false);
    }

    /** Notes whether the Raft leader's actor system is a reachable member in this one's view. */
    void followLeader(Optional<Long> uid, long nanos) {
      var state = cluster.state();
      boolean isApart =
          uid.isPresent()
              && isUp()
              && members()
                  .filter(member -> member.uniqueAddress().longUid() == uid.get())
                  .allMatch(state.getUnreachable()::contains);
      apartSinceNanos = isApart ? Objects.requireNonNullElse(apartSinceNanos, nanos) : null;
    }

    Duration apart(long nanos) {
      return Duration.ofNanos(nanos - Objects.requireNonNullElse(apartSinceNanos, nanos));
    }

    Stage check() {
      var status = cluster.selfMember().status();
      if (quarantined
          || cluster.isTerminated()
          || hosted.system().getWhenTerminated().toCompletableFuture().isDone()
          || status.equals(MemberStatus.down())
          || status.equals(MemberStatus.exiting())) {
        return Stage.GONE;
      }
      if (status.equals(MemberStatus.up())) {
        return Stage.UP;
      }
      return formation > 0 ? Stage.JOINING : Stage.OUTSIDE;
    }
  }

  /** Creates a control plane that stays outside the control cluster until it is started. */
  public ControlPlane(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.handedOverNanos = dependencies.scheduler().nanoTime() - HAND_OVER_PAUSE.toNanos();
    this.timer = LeaderPollTimer.following(dependencies.group());
  }

  /**
   * Starts the control plane thread and returns immediately.
   *
   * @param singleton starts the singleton and its proxy in an actor system
   */
  public void start(Function<ActorSystem<Void>, ActorRef<T>> singleton) {
    thread = Thread.ofPlatform().daemon().name("sampo-formation").start(() -> run(singleton));
  }

  /** Returns the current actor system, or empty while it is starting or restarting. */
  public Optional<Hosted<T>> hosted() {
    return Optional.ofNullable(current).map(now -> now.hosted);
  }

  /** Returns this peer's Pekko address and cluster membership, to include in heartbeats. */
  public Optional<Heartbeat.Control> announced() {
    return Optional.ofNullable(current)
        .map(now ->
            new Heartbeat.Control(
                now.cluster.selfAddress().toString(),
                now.cluster.selfUniqueAddress().longUid(),
                now.formation,
                now.isUp()));
  }

  /** Returns true if this peer is Up in the Pekko cluster that hosts the coordinator. */
  public boolean isIn() {
    return PekkoClusterJoinStateMachine.isIn(seen());
  }

  /** Returns another member of the coordinator's Pekko cluster, to relay requests through. */
  public Optional<MemberId> relayPeer() {
    return PekkoClusterJoinStateMachine.relayPeer(seen());
  }

  /** Returns the oldest member, on which Pekko runs singletons; empty unless this peer is Up. */
  public Optional<MemberId> singletonHost() {
    var now = current;
    if (now == null || now.check() != Stage.UP) {
      return Optional.empty();
    }
    return now.members()
        .filter(member -> member.status().equals(MemberStatus.up()))
        .min(Member.ageOrdering())
        .map(Member::uniqueAddress)
        .flatMap(oldest ->
            oldest.equals(now.cluster.selfUniqueAddress())
                ? Optional.of(dependencies.group().view().self())
                : dependencies.liveness().owner(oldest.longUid()));
  }

  /**
   * Returns true if the oldest member has failed and is not removed yet. Until then, Pekko's proxy
   * sends every message to that member.
   */
  public boolean isSingletonLost() {
    var now = current;
    if (now == null) {
      return false;
    }
    return now.members()
        .min(Member.ageOrdering())
        .filter(oldest -> !oldest.uniqueAddress().equals(now.cluster.selfUniqueAddress()))
        .flatMap(oldest -> dependencies.liveness().owner(oldest.uniqueAddress().longUid()))
        .filter(dependencies.isUnfit())
        .isPresent();
  }

  private Observation seen() {
    var now = current;
    return seen(
        now, now == null ? Stage.OUTSIDE : now.check(), dependencies.scheduler().nanoTime());
  }

  private void run(Function<ActorSystem<Void>, ActorRef<T>> singleton) {
    while (!closed) {
      boolean isSettled = false;
      try {
        var now = current;
        if (now == null) {
          begin(singleton);
        } else {
          isSettled = step(now, singleton);
        }
      } catch (RuntimeException e) {
        LOG.warn("A control plane step failed and will be retried", e);
      }
      try {
        timer.await(PERIOD, !isSettled);
      } catch (InterruptedException e) {
        break;
      }
    }
    var last = current;
    if (last != null) {
      if (leaving) {
        leave(last);
      }
      end(last);
    }
  }

  /** Leaves the control cluster gracefully. This times out if too few other members respond. */
  private void leave(LocalSystem<T> last) {
    var self = last.cluster.selfMember();
    boolean hasOthers =
        last.members()
            .anyMatch(member -> !member.equals(self) && member.status().equals(MemberStatus.up()));
    if (last.isUp() && hasOthers) {
      var left = new CompletableFuture<Done>();
      last.cluster.registerOnMemberRemoved(() -> left.complete(Done.getInstance()));
      last.cluster.leave(self.address());
      LOG.info(
          await(left, LEAVE_TIMEOUT).isPresent()
              ? "Left the control cluster"
              : "Timed out leaving the control cluster; the other peers will detect the shutdown");
    }
  }

  /** Returns true if this peer is where it belongs: Up, or outside as a learner. */
  private boolean step(LocalSystem<T> now, Function<ActorSystem<Void>, ActorRef<T>> singleton) {
    long nanos = dependencies.scheduler().nanoTime();
    var stage = now.check();
    if (stage != now.stage) {
      LOG.info(
          "Control cluster membership: {} -> {}, generation {}", now.stage, stage, now.formation);
      now.stage = stage;
      now.stageNanos = nanos;
    }
    now.followLeader(seen(now, stage, nanos).leadersSystem(), nanos);
    var seen = seen(now, stage, nanos);
    boolean eligible = dependencies.eligible().getAsBoolean();
    var action =
        eligible
            ? PekkoClusterJoinStateMachine.decide(seen)
            : PekkoClusterJoinStateMachine.stayOutside(seen);
    if (stage == Stage.UP) {
      failedJoins.set(0);
    } else if (stage == Stage.JOINING && action instanceof Action.Recycle) {
      failedJoins.incrementAndGet();
    }
    act(now, action, seen.heartbeats(), nanos, () -> begin(singleton));
    if (stage == Stage.UP && seen.raft().leads()) {
      down(now, nanos);
    }
    return action instanceof Action.Wait && stage == (eligible ? Stage.UP : Stage.OUTSIDE);
  }

  private Observation seen(@Nullable LocalSystem<T> now, Stage stage, long nanos) {
    var raft = dependencies.group().view();
    Map<MemberId, Heartbeat> heartbeats = new HashMap<>();
    raft.members()
        .forEach(member ->
            dependencies
                .liveness()
                .heartbeat(member, nanos)
                .ifPresent(heartbeat -> heartbeats.put(member, heartbeat)));
    return new Observation(
        raft,
        dependencies.metadata().state().formation().number(),
        stage,
        now == null ? 0 : now.formation,
        Optional.ofNullable(now == null ? null : now.joinedAt),
        Duration.ofNanos(now == null ? 0 : nanos - now.stageNanos),
        now == null ? Duration.ZERO : now.apart(nanos),
        now == null ? Duration.ZERO : now.startup,
        failedJoins.get(),
        heartbeats);
  }

  /** Excludes {@link #close}, whose interrupt would leave the actor system half started. */
  private synchronized void begin(Function<ActorSystem<Void>, ActorRef<T>> singleton) {
    if (closed) {
      return;
    }
    assert current == null : "a second actor system would start";
    long beganNanos = dependencies.scheduler().nanoTime();
    var system = dependencies.systems().get();
    var hosted = new Hosted<>(system, singleton.apply(system));
    long nanos = dependencies.scheduler().nanoTime();
    var local = new LocalSystem<>(hosted, Duration.ofNanos(nanos - beganNanos));
    local.stageNanos = nanos;
    QuarantineListener.start(
        system,
        () -> {
          local.quarantined = true;
          timer.wake();
        });
    system.getWhenTerminated().thenRun(timer::wake);
    GossipAccelerator.start(system, FAST_GOSSIP_DURATION);
    current = local;
    LOG.info("Started the control plane at {}", local.cluster.selfAddress());
  }

  private void act(
      LocalSystem<T> now,
      Action action,
      Map<MemberId, Heartbeat> heartbeats,
      long nanos,
      Runnable restart) {
    switch (action) {
      case Action.Wait(var reason) -> {
        if (!reason.equals(waitingFor)) {
          LOG.debug("Control cluster: {}", reason);
          waitingFor = reason;
        }
      }
      case Action.Form(var number) -> {
        var generation =
            new PekkoClusterGeneration(number, dependencies.group().view().self().value());
        if (commit(new RaftLogOperation.Form(generation))) {
          LOG.info("Forming control cluster generation {}", number);
          join(now, number, null, now.cluster.selfAddress());
        }
      }
      case Action.Join(var number, var at) -> {
        // Heartbeats to learners have no address. A new voter soon gets one that has.
        var seed = Optional.ofNullable(heartbeats.get(at)).flatMap(Heartbeat::control);
        if (seed.isPresent() && !seed.get().address().isEmpty()) {
          var address = AddressFromURIString.parse(seed.get().address());
          LOG.info("Joining control cluster generation {} at {}", number, address);
          join(now, number, at, address);
        }
      }
      case Action.HandOver(var to) -> {
        if (nanos - handedOverNanos >= HAND_OVER_PAUSE.toNanos()) {
          handedOverNanos = nanos;
          LOG.info(
              "Transferring Raft leadership to peer {}, which is already in the control cluster",
              to);
          await(dependencies.group().transferLeadership(to), RAFT_TIMEOUT);
        }
      }
      case Action.Leave() -> {
        LOG.info("Restarting the control plane: this peer is now a learner, or is not ready");
        current = null;
        leave(now);
        end(now);
        restart.run();
      }
      case Action.Recycle(var reason) -> {
        LOG.info("Restarting the control plane: {}", reason);
        current = null;
        end(now);
        restart.run();
        dependencies.restarted().run();
      }
    }
  }

  private void join(LocalSystem<T> now, long number, @Nullable MemberId member, Address address) {
    assert now.formation == 0 && number > 0 : "generation " + number + " after " + now.formation;
    now.formation = number;
    now.joinedAt = member;
    // Unlike joinSeedNodes, join skips Pekko's config check, which another release may fail.
    now.cluster.join(address);
  }

  private void down(LocalSystem<T> now, long nanos) {
    var state = now.cluster.state();
    var members = dependencies.group().view().members();
    for (var member : state.getMembers()) {
      long uid = member.uniqueAddress().longUid();
      boolean unreachable = state.getUnreachable().contains(member);
      if (unreachable) {
        unreachableSince.putIfAbsent(uid, nanos);
      } else {
        unreachableSince.remove(uid);
      }
      if (member.uniqueAddress().equals(now.cluster.selfUniqueAddress())) {
        continue;
      }
      if (member.status().equals(MemberStatus.down())) {
        if (!unreachable) {
          forget(now, member);
        }
        continue;
      }
      var candidate = candidate(uid, nanos);
      var reason = DowningRule.reason(candidate, members);
      if (reason.isPresent()) {
        var lost = candidate.owner().orElse(dependencies.group().view().self());
        boolean hasMajority = commit(new RaftLogOperation.Lost(lost.value()));
        var still = candidate(uid, dependencies.scheduler().nanoTime());
        if (hasMajority && DowningRule.reason(still, members).isPresent()) {
          drop(now, member, reason.get());
        }
      }
    }
  }

  private DowningRule.Candidate candidate(long uid, long nanos) {
    var owner = dependencies.liveness().owner(uid);
    return new DowningRule.Candidate(
        owner,
        uid,
        owner
            .flatMap(member -> dependencies.liveness().heartbeat(member, nanos))
            .flatMap(Heartbeat::control)
            .map(Heartbeat.Control::uid),
        owner.filter(dependencies.isUnfit()).isPresent(),
        Optional.ofNullable(unreachableSince.get(uid))
            .map(since -> Duration.ofNanos(nanos - since)));
  }

  /**
   * Downs and quarantines a member. Downing alone would wait for Pekko's failure detector, whereas
   * a quarantined member is removed at once.
   */
  private void drop(LocalSystem<T> now, Member member, String reason) {
    assert !member.uniqueAddress().equals(now.cluster.selfUniqueAddress()) : "it would down itself";
    LOG.info("Removing {} from the control cluster: {}", member.address(), reason);
    now.cluster.down(member.address());
    var classic = (ExtendedActorSystem) now.hosted.system().classicSystem();
    ((RemoteActorRefProvider) classic.provider())
        .quarantine(
            member.address(),
            scala.Option.apply((Object) member.uniqueAddress().longUid()),
            reason);
  }

  /**
   * Forces Pekko to remove a member by publishing a quarantine event for it. A member that is Down
   * but still counts as reachable would otherwise block new joins. That state arises if the peer
   * that downed the member has failed, or if the member restarted before it was quarantined.
   */
  private void forget(LocalSystem<T> now, Member member) {
    var gone = member.uniqueAddress();
    now.hosted
        .system()
        .classicSystem()
        .getEventStream()
        .publish(new QuarantinedEvent(new UniqueAddress(gone.address(), gone.longUid())));
  }

  private void end(LocalSystem<T> local) {
    await(
        ActorSystemTerminator.end(local.hosted.system(), dependencies.scheduler()),
        TERMINATION_TIMEOUT);
  }

  /** Returns false if the entry was not committed in time, or another peer's came first. */
  private boolean commit(RaftLogOperation operation) {
    return await(dependencies.log().submit(operation, RAFT_TIMEOUT), RAFT_TIMEOUT)
        .filter(logged -> logged.response() instanceof RaftApplyResult.Done)
        .isPresent();
  }

  private static <V> Optional<V> await(CompletionStage<V> stage, Duration limit) {
    try {
      return Optional.ofNullable(
          stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("A control plane operation failed: {}", e.toString());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** Hands the hosted singletons over to other peers, then stops as {@link #close} does. */
  public void leave() {
    leaving = true;
    close();
  }

  /**
   * Stops the current actor system without leaving the Pekko cluster gracefully. The other members
   * detect the shutdown later.
   */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    var started = thread;
    if (started == null) {
      return;
    }
    started.interrupt();
    try {
      started.join(TERMINATION_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
