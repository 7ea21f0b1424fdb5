package io.sampo.cluster.node;

import io.sampo.shard.actor.SystemClockScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Injects faults into individual actors of in-process peers: stops them, makes them throw, or
 * suspends their mailboxes.
 */
final class ActorChaos {
  private static final int MAX_STALL_MILLIS = 1_000;

  /** The kinds of actor to inject faults into, matched by the suffix of the actor path. */
  enum Victim {
    COORDINATOR("coordinator/coordinator"),
    BALANCER("balancer/balancer"),
    TRANSFER("/transfer-[^/]+"),
    RESHARDING("/resharding-[^/]+"),
    REPLICA("/replica-host/replica-[^/]+");

    private final Pattern path;

    Victim(String end) {
      path = Pattern.compile(".*" + end);
    }
  }

  /** The fault to inject into an actor. */
  enum Fault {
    /**
     * Stops the actor. For a singleton, terminates its actor system, since nothing else stops it.
     */
    KILLED,
    /** Makes the actor's behavior throw an exception. */
    FAILED,
    /** Suspends the actor's message processing for a while. */
    STALLED
  }

  private final List<TestNode> peers;
  private final SplittableRandom random;

  ActorChaos(List<TestNode> peers, SplittableRandom random) {
    this.peers = peers;
    this.random = random;
  }

  /** Injects the fault into one actor of that kind. Returns false if none is running. */
  boolean strike(Victim victim, Fault fault) {
    var actors =
        peers.stream()
            .flatMap(peer -> Stream.of(peer.system(), peer.control().get()))
            .filter(Objects::nonNull)
            .flatMap(
                system -> below(((ExtendedActorSystem) system.classicSystem()).systemGuardian()))
            .filter(actor -> victim.path.matcher(actor.path().toString()).matches())
            .toList();
    if (actors.isEmpty()) {
      return false;
    }
    var actor = actors.get(random.nextInt(actors.size()));
    switch (fault) {
      case KILLED -> {
        if (victim == Victim.COORDINATOR || victim == Victim.BALANCER) {
          actor.underlying().system().terminate();
        } else {
          actor.stop();
        }
      }
      case FAILED -> fail(actor, victim);
      case STALLED -> {
        actor.suspend();
        SystemClockScheduler.INSTANCE.later(
            Duration.ofMillis(random.nextInt(MAX_STALL_MILLIS)), () -> actor.resume(null));
      }
    }
    return true;
  }

  /**
   * Makes the actor throw: a persistent actor by an unknown message, any other by a failing message
   * adapter.
   */
  private static void fail(ActorRef actor, Victim victim) {
    boolean persists = victim == Victim.COORDINATOR || victim == Victim.REPLICA;
    actor.tell(
        persists ? "chaos" : new AdaptMessage<String, Integer>("chaos", Integer::valueOf),
        ActorRef.noSender());
  }

  private static Stream<ActorRefWithCell> below(ActorRef parent) {
    return parent instanceof ActorRefWithCell actor
        ? Stream.concat(
            Stream.of(actor),
            CollectionConverters.asJavaCollection(actor.children()).stream()
                .flatMap(ActorChaos::below))
        : Stream.empty();
  }
}
