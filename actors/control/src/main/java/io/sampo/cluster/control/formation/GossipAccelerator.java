package io.sampo.cluster.control.formation;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Runs Pekko Cluster's gossip and leader actions from a change of membership until all members
 * agree, so that Pekko's own timers can be too slow to cost an idle cluster CPU. The first ticks
 * are faster, because the coordinator moves only once a downing has spread, Pekko's leader has
 * removed the member and the removal has spread.
 *
 * <p>A tick waits for the last one, and longer the longer that took. At a fixed rate, gossip would
 * use up a peer that is short of CPU, and its backlog would keep the members from ever agreeing.
 */
final class GossipAccelerator extends AbstractActorWithTimers {
  private static final Duration INTERVAL = Duration.ofMillis(40);
  private static final Duration LATER_INTERVAL = Duration.ofMillis(200);
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(2);

  /** The pause after a tick, in multiples of the time that the daemon took to get through it. */
  private static final int REST_FACTOR = 4;

  private enum Timer {
    TICK
  }

  private final Cluster cluster;
  private final BiConsumer<Object, ActorRef> daemon;
  private final Duration duration;
  private long changedNanos;
  private long tickedNanos;
  private boolean isTicking;

  /** Starts the actor, which ticks fast for {@code duration} after each change. */
  static void start(ActorSystem<?> system, Duration duration) {
    var cluster = Cluster.get(system);
    start(cluster, cluster.clusterCore()::tell, duration);
  }

  /** Starts an actor that passes its messages, with their senders, to {@code daemon}. */
  static ActorRef start(Cluster cluster, BiConsumer<Object, ActorRef> daemon, Duration duration) {
    var accelerator =
        cluster
            .system()
            .systemActorOf(
                Props.create(
                    GossipAccelerator.class,
                    () -> new GossipAccelerator(cluster, daemon, duration)),
                "gossip-accelerator");
    cluster.subscribe(
        accelerator,
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.MemberEvent.class,
        ClusterEvent.ReachabilityEvent.class);
    return accelerator;
  }

  private GossipAccelerator(
      Cluster cluster, BiConsumer<Object, ActorRef> daemon, Duration duration) {
    this.cluster = cluster;
    this.daemon = daemon;
    this.duration = duration;
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(ClusterEvent.MemberEvent.class, _ -> accelerate())
        .match(ClusterEvent.ReachabilityEvent.class, _ -> accelerate())
        .match(ActorIdentity.class, _ -> rest())
        .matchEquals(Timer.TICK, _ -> check())
        .build();
  }

  private void accelerate() {
    changedNanos = System.nanoTime();
    if (!isTicking) {
      getTimers().cancel(Timer.TICK);
      tick();
    }
  }

  private void rest() {
    isTicking = false;
    var took = Duration.ofNanos(System.nanoTime() - tickedNanos);
    getTimers().startSingleTimer(Timer.TICK, Timer.TICK, pause(isFast(), took));
  }

  /** Returns the pause after a tick that took this long. */
  static Duration pause(boolean isFast, Duration took) {
    return Duration.ofNanos(
        Math.clamp(
            REST_FACTOR * took.toNanos(),
            (isFast ? INTERVAL : LATER_INTERVAL).toNanos(),
            MAX_INTERVAL.toNanos()));
  }

  private void check() {
    // A change during the last tick may have come too late for it.
    if (isFast() || changedNanos - tickedNanos > 0 || !isSettled(cluster.state())) {
      tick();
    }
  }

  private boolean isFast() {
    return System.nanoTime() - changedNanos < duration.toNanos();
  }

  /** Returns true if every member is Up and reachable, and has seen this state. */
  static boolean isSettled(ClusterEvent.CurrentClusterState state) {
    return state.getUnreachable().isEmpty()
        && StreamSupport.stream(state.getMembers().spliterator(), false)
            .allMatch(member ->
                member.status().equals(MemberStatus.up())
                    && state.getSeenBy().contains(member.address()));
  }

  private void tick() {
    isTicking = true;
    tickedNanos = System.nanoTime();
    daemon.accept(InternalClusterAction.LeaderActionsTick$.MODULE$, ActorRef.noSender());
    daemon.accept(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
    daemon.accept(new Identify(Timer.TICK), getSelf()); // every actor answers it, in mailbox order
  }
}
