package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.runtime.SystemScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class GossipAcceleratorTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final List<ActorSystem<?>> systems = new ArrayList<>();

  @AfterEach
  void stop() {
    systems.stream()
        .map(system ->
            ActorSystemTerminator.end(system, SystemScheduler.INSTANCE).toCompletableFuture())
        .toList()
        .forEach(ended -> assertThat(ended).succeedsWithin(PATIENCE));
  }

  @Test
  void membersJoinAndAreRemovedWithoutPekkosTimers() {
    var members = List.of(start(), start(), start());
    var failed = members.getFirst();
    var survivors = members.subList(1, 3);
    members.forEach(member -> member.join(failed.selfAddress()));
    await(() -> {
      assertThat(members).allMatch(member -> GossipAccelerator.isSettled(member.state()));
      assertThat(members)
          .allSatisfy(member ->
              assertThat(member.state().getMembers())
                  .hasSize(3)
                  .allMatch(known -> known.status().equals(MemberStatus.up())));
    });
    var state = failed.state();
    var seenByOne =
        CollectionConverters.asScala(Set.of(survivors.getFirst().selfAddress())).<Address>toSet();
    assertThat(
            GossipAccelerator.isSettled(
                state.copy(
                    state.members(),
                    state.unreachable(),
                    seenByOne,
                    state.leader(),
                    state.roleLeaderMap())))
        .isFalse();
    assertThat(ActorSystemTerminator.end(systems.getFirst(), SystemScheduler.INSTANCE))
        .succeedsWithin(PATIENCE);

    var downing = survivors.getFirst();
    var gone = failed.selfUniqueAddress();
    downing.down(gone.address());
    downing
        .system()
        .eventStream()
        .publish(new QuarantinedEvent(new UniqueAddress(gone.address(), gone.longUid())));

    await(() ->
        assertThat(survivors)
            .allSatisfy(member -> assertThat(member.state().getMembers()).hasSize(2)));
  }

  @Test
  void ticksDoNotPileUpInABusyDaemon() {
    var cluster = Cluster.get(startSystem());
    var ticks = new LinkedBlockingQueue<Object>();
    var accelerator =
        GossipAccelerator.start(cluster, (message, _) -> ticks.add(message), Duration.ofHours(1));

    for (int change = 0; change < 10; change++) {
      accelerator.tell(new ClusterEvent.ReachableMember(cluster.selfMember()), ActorRef.noSender());
    }
    assertThat(Patterns.ask(accelerator, new Identify(1), PATIENCE)).succeedsWithin(PATIENCE);
    assertThat(ticks).filteredOn(InternalClusterAction.GossipTick$.MODULE$::equals).hasSize(1);
  }

  @Test
  void onlySlowTicksSlowTheGossipDown() {
    assertThat(GossipAccelerator.pause(true, Duration.ofMillis(2))).hasMillis(40);
    assertThat(GossipAccelerator.pause(false, Duration.ofMillis(2))).hasMillis(200);
    assertThat(GossipAccelerator.pause(true, Duration.ofMillis(300))).hasMillis(1200);
    assertThat(GossipAccelerator.pause(true, Duration.ofMinutes(1))).hasSeconds(2);
  }

  private Cluster start() {
    var system = startSystem();
    GossipAccelerator.start(system, Duration.ofMillis(1)); // the later ticks must suffice
    return Cluster.get(system);
  }

  /** Starts a member whose periodic tasks never run, and which does not leave when it stops. */
  private ActorSystem<?> startSystem() {
    var system =
        TestPeer.system(
            ConfigFactory.parseString(
                    """
                    pekko.actor.provider = cluster
                    pekko.cluster.periodic-tasks-initial-delay = 1h
                    pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                    """)
                .withFallback(TestPeer.remoting(0)));
    systems.add(system);
    return system;
  }

  private void await(Runnable assertion) {
    TestProbe.create(systems.getLast())
        .awaitAssert(
            PATIENCE,
            () -> {
              assertion.run();
              return true;
            });
  }
}
