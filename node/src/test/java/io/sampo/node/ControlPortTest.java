package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.PeerUri;
import io.sampo.node.config.PekkoConfig;
import io.sampo.node.network.TestCertificates;
import io.sampo.node.startup.StartFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the control plane's port with the node's real configuration. Without an API key it uses
 * Pekko's plain TCP transport.
 */
@Timeout(180)
class ControlPortTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Longer than it takes to establish an accepted connection. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private static final String KEY = "QDRANT__SERVICE__API_KEY";

  @TempDir Path folder = Path.of(".");
  private final List<ActorSystem> systems = new ArrayList<>();

  private record Plane(ActorSystem system, PeerAuthenticationPolicy auth) {
    Plane enforcing() {
      auth.enforce();
      return this;
    }

    CompletableFuture<org.apache.pekko.actor.ActorRef> find(Plane other, Duration limit) {
      return system
          .actorSelection(Cluster.get(other.system).selfAddress() + "/system/cluster/core/daemon")
          .resolveOne(limit)
          .toCompletableFuture();
    }
  }

  @AfterEach
  void end() {
    systems.forEach(ActorSystem::terminate);
  }

  private Plane start(Map<String, String> variables) throws StartFailure {
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__CLUSTER__ENABLED", "true");
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    var settings =
        ((ConfigLoadResult.Valid) ConfigLoader.load(folder, environment, Optional.empty()))
            .settings();
    var network = ModuleSettingsFactory.network(settings, PeerUri.parse("http://127.0.0.1:6335"));
    var system =
        ActorSystem.create(
            "sampo-control",
            PekkoConfig.setup(PekkoConfig.control(settings, "127.0.0.1", 0), network));
    systems.add(system);
    return new Plane(system, network.auth());
  }

  @Test
  void theKeyIsDemandedOnceItIsEnforcedAndPoisonPillsAreDropped() throws StartFailure {
    var member = start(Map.of(KEY, "key"));
    var earlier = start(Map.of());
    assertThat(earlier.find(member, PATIENCE)).succeedsWithin(PATIENCE);
    assertThat(member.find(earlier, PATIENCE)).succeedsWithin(PATIENCE);

    member.enforcing();
    var other = start(Map.of(KEY, "next", "QDRANT__SERVICE__ALT_API_KEY", "key")).enforcing();
    var wrong = start(Map.of(KEY, "wrong")).enforcing();

    other
        .find(member, PATIENCE)
        .join()
        .tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
    var rejected = List.of(earlier.find(member, SILENCE), wrong.find(member, SILENCE));
    assertThat(rejected).allSatisfy(attempt -> assertThat(attempt).failsWithin(PATIENCE));
    assertThat(other.find(member, PATIENCE)).succeedsWithin(PATIENCE);
  }

  /** Untrusted mode drops every message to a path that the configuration does not list. */
  @Test
  void membersJoinAndTheSingletonsMoveWhenTheirHostLeaves() throws StartFailure {
    var first = Adapter.toTyped(start(Map.of(KEY, "key")).enforcing().system());
    var second = Adapter.toTyped(start(Map.of(KEY, "key")).enforcing().system());
    var host = Cluster.get(first);
    var hosts = new LinkedBlockingQueue<Address>();
    var proxies = new ArrayList<ActorRef<String>>();
    for (var name : List.of("coordinator", "balancer")) {
      Behavior<String> telling =
          Behaviors.receive((context, _) -> {
            hosts.add(Cluster.get(context.getSystem()).selfAddress());
            return Behaviors.same();
          });
      ClusterSingleton.get(first).init(SingletonActor.of(telling, name));
      proxies.add(ClusterSingleton.get(second).init(SingletonActor.of(telling, name)));
    }
    host.join(host.selfAddress());
    Cluster.get(second).join(host.selfAddress());
    proxies.forEach(proxy -> awaitHost(proxy, hosts, host.selfAddress()));

    host.leave(host.selfAddress());

    proxies.forEach(proxy -> awaitHost(proxy, hosts, Cluster.get(second).selfAddress()));
  }

  private static void awaitHost(
      ActorRef<String> proxy, BlockingQueue<Address> hosts, Address expected) {
    hosts.clear();
    try {
      do {
        proxy.tell("where");
      } while (!expected.equals(hosts.poll(SILENCE.toMillis(), TimeUnit.MILLISECONDS)));
    } catch (InterruptedException e) {
      throw new IllegalStateException("the test has timed out", e);
    }
  }

  @Test
  void theKeyIsDemandedInFrontOfTls() throws StartFailure {
    TestCertificates.authority("ca").issue("peer", "EC").write(folder);
    var variables =
        new HashMap<>(
            Map.of(
                "QDRANT__CLUSTER__P2P__ENABLE_TLS", "true",
                "QDRANT__TLS__CERT", "peer.crt",
                "QDRANT__TLS__KEY", "peer.key",
                "QDRANT__TLS__CA_CERT", "ca.crt"));
    var earlier = start(variables);
    variables.put(KEY, "key");
    var member = start(variables);
    assertThat(earlier.find(member, PATIENCE)).succeedsWithin(PATIENCE);

    member.enforcing();

    assertThat(start(variables).enforcing().find(member, PATIENCE)).succeedsWithin(PATIENCE);
    assertThat(earlier.find(member, SILENCE)).failsWithin(PATIENCE);
  }
}
