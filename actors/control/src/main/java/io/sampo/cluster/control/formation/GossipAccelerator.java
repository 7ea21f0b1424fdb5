package io.sampo.cluster.control.formation;

import java.time.Duration;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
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
 */
final class GossipAccelerator extends AbstractActorWithTimers {
  private static final Duration INTERVAL = Duration.ofMillis(40);
  private static final Duration LATER_INTERVAL = Duration.ofMillis(200);

  private enum Timer {
    TICK,
    SLOW_DOWN,
    CHECK
  }

  private final Cluster cluster;
  private final Duration duration;

  /** Starts the actor, which ticks fast for {@code duration} after each change. */
  static void start(ActorSystem<?> system, Duration duration) {
    var cluster = Cluster.get(system);
    var accelerator =
        ((ExtendedActorSystem) system.classicSystem())
            .systemActorOf(
                Props.create(
                    GossipAccelerator.class, () -> new GossipAccelerator(cluster, duration)),
                "gossip-accelerator");
    cluster.subscribe(
        accelerator,
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.MemberEvent.class,
        ClusterEvent.ReachabilityEvent.class);
  }

  private GossipAccelerator(Cluster cluster, Duration duration) {
    this.cluster = cluster;
    this.duration = duration;
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(ClusterEvent.MemberEvent.class, _ -> accelerate())
        .match(ClusterEvent.ReachabilityEvent.class, _ -> accelerate())
        .matchEquals(Timer.TICK, _ -> tick())
        .matchEquals(
            Timer.SLOW_DOWN,
            _ -> getTimers().startTimerWithFixedDelay(Timer.TICK, Timer.CHECK, LATER_INTERVAL))
        .matchEquals(Timer.CHECK, _ -> check())
        .build();
  }

  private void accelerate() {
    tick();
    getTimers().startTimerWithFixedDelay(Timer.TICK, Timer.TICK, INTERVAL);
    getTimers().startSingleTimer(Timer.SLOW_DOWN, Timer.SLOW_DOWN, duration);
  }

  private void check() {
    if (isSettled(cluster.state())) {
      getTimers().cancel(Timer.TICK);
    } else {
      tick();
    }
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
    var daemon = cluster.clusterCore();
    daemon.tell(InternalClusterAction.LeaderActionsTick$.MODULE$, ActorRef.noSender());
    daemon.tell(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
  }
}
