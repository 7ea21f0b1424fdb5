package io.sampo.cluster.peer;

import io.sampo.runtime.SystemScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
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
    REPLICA("/replica-host/replica-[^/]+"),
    SUPERVISOR("/(collection/[^/]+/|supervisor-)[-0-9a-f]{36}"),
    REPLICA_MANAGER("/replica-host"),
    RESTORE("/restore"),
    /** The same actor as for a restore, which the caller strikes during a fork. */
    FORK("/restore");

    private final Pattern path;

    Victim(String end) {
      path = Pattern.compile(".*" + end);
    }
  }

  /** The fault to inject into an actor. */
  enum Fault {
    /**
     * Stops the actor. Nothing but the end of its actor system stops a singleton or the replica
     * manager, so that system is restarted.
     */
    KILLED,
    /** Makes the actor's behavior throw an exception. */
    FAILED,
    /** Suspends the actor's message processing for a while. */
    STALLED
  }

  private final List<TestNode> peers;
  private final SplittableRandom random;
  private final Consumer<TestNode> restart;

  ActorChaos(List<TestNode> peers, SplittableRandom random, Consumer<TestNode> restart) {
    this.restart = restart;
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
        } else if (victim == Victim.REPLICA_MANAGER) {
          restart.accept(peers.get(random.nextInt(peers.size())));
        } else {
          actor.stop();
        }
      }
      case FAILED -> fail(actor, victim);
      case STALLED -> {
        actor.suspend();
        SystemScheduler.INSTANCE.later(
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
