package io.sampo.cluster.control.formation;

import java.time.Duration;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberDowned;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.InternalClusterAction;

/**
 * Runs Pekko Cluster's periodic tasks more often for a while after a member is downed or removed.
 * The coordinator moves only once the downing has spread, Pekko's leader has removed the member and
 * the removal has spread, and each step would wait for its own timer. Shorter timers would cost CPU
 * in an idle cluster.
 */
final class GossipAccelerator extends AbstractActorWithTimers {
  private static final Duration INTERVAL = Duration.ofMillis(40);

  private enum Timer {
    TICK,
    STOP
  }

  private final ActorRef daemon;
  private final Duration duration;

  /** Starts the actor, which ticks for {@code duration} after each such event. */
  static void start(ActorSystem<?> system, Duration duration) {
    var cluster = Cluster.get(system);
    var accelerator =
        ((ExtendedActorSystem) system.classicSystem())
            .systemActorOf(
                Props.create(
                    GossipAccelerator.class,
                    () -> new GossipAccelerator(cluster.clusterCore(), duration)),
                "gossip-accelerator");
    cluster.subscribe(
        accelerator, ClusterEvent.initialStateAsEvents(), MemberDowned.class, MemberRemoved.class);
  }

  private GossipAccelerator(ActorRef daemon, Duration duration) {
    this.daemon = daemon;
    this.duration = duration;
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(ClusterEvent.MemberEvent.class, _ -> accelerate())
        .matchEquals(Timer.TICK, _ -> tick())
        .matchEquals(Timer.STOP, _ -> getTimers().cancel(Timer.TICK))
        .build();
  }

  private void accelerate() {
    tick();
    getTimers().startTimerWithFixedDelay(Timer.TICK, Timer.TICK, INTERVAL);
    getTimers().startSingleTimer(Timer.STOP, Timer.STOP, duration);
  }

  private void tick() {
    daemon.tell(InternalClusterAction.LeaderActionsTick$.MODULE$, ActorRef.noSender());
    daemon.tell(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
  }
}
