package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.PeerUri;
import io.sampo.node.config.PekkoConfig;
import io.sampo.node.network.TestCertificates;
import io.sampo.node.startup.StartFailure;
import io.sampo.runtime.keyless.KeylessClients;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the control plane's port with the node's real configuration. */
@Timeout(180)
class ControlPortTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Longer than it takes to establish an accepted connection. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private static final UUID CLUSTER = new UUID(1, 2);
  private static final String HOST = "127.0.0.1";
  private static final String KEY = "QDRANT__SERVICE__API_KEY";

  @TempDir Path folder = Path.of(".");
  private final List<ActorSystem> systems = new ArrayList<>();
  private final List<PeerNetwork> networks = new ArrayList<>();

  private record Plane(ActorSystem system, PeerAuthenticationPolicy auth, PeerNetwork network) {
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
    networks.forEach(PeerNetwork::close);
  }

  private Plane start(Map<String, String> variables) throws StartFailure {
    return start(variables, CLUSTER, networks.size() + 1);
  }

  private Plane start(Map<String, String> variables, UUID cluster, long member)
      throws StartFailure {
    var environment = new HashMap<>(variables);
    environment.put("QDRANT__CLUSTER__ENABLED", "true");
    environment.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    var settings =
        ((ConfigLoadResult.Valid) ConfigLoader.load(folder, environment, Optional.empty()))
            .settings();
    var network =
        ModuleSettingsFactory.network(
            settings, PeerUri.parse("http://127.0.0.1:6335"), KeylessClients.ANY);
    var peers =
        PeerNetwork.start(
            new NetworkSettings(
                new PeerAddress(HOST, 0), HOST, 0, PATIENCE, Optional.empty(), network.auth()),
            PATIENCE,
            System::nanoTime);
    networks.add(peers);
    peers.identify(cluster, member);
    var system =
        ActorSystem.create(
            "sampo-control",
            PekkoConfig.setup(
                PekkoConfig.control(settings, HOST, 0), network, peers.controlPortGuard()));
    systems.add(system);
    return new Plane(system, network.auth(), peers);
  }

  @Test
  void aPeerOfAnotherClusterIsRefused() throws StartFailure {
    var member = start(Map.of());
    var foreign = start(Map.of(), new UUID(9, 9), 2);
    assertThat(start(Map.of()).find(member, PATIENCE)).succeedsWithin(PATIENCE);

    var refused = List.of(foreign.find(member, SILENCE), member.find(foreign, SILENCE));

    assertThat(refused).allSatisfy(attempt -> assertThat(attempt).failsWithin(PATIENCE));
  }

  /** Pekko alone would keep the connection, and so never notice that the name has changed. */
  @Test
  void aConnectionThatIsMeantForAnotherHostIsClosed() throws Exception {
    var member = start(Map.of());
    int port = Cluster.get(member.system()).selfAddress().getPort().orElseThrow();
    var introduction = member.network().controlPortGuard().introduce("other", port);

    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      var bytes = ByteBuffer.allocate(3 + introduction.length).put((byte) 'I');
      socket
          .getOutputStream()
          .write(bytes.putShort((short) introduction.length).put(introduction).array());

      assertThat(socket.getInputStream().read()).isNegative();
    }
  }

  @Test
  void aConnectionWithoutAnIntroductionIsClosed() throws Exception {
    int port = Cluster.get(start(Map.of()).system()).selfAddress().getPort().orElseThrow();

    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      socket.getOutputStream().write('A'); // the first byte of Pekko's own header

      assertThat(socket.getInputStream().read()).isNegative();
    }
  }

  @Test
  void aCallerConnectsAgainAfterARefusal() throws Exception {
    var member = start(Map.of());
    try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      var path = "pekko://sampo-control@%s:%d/system".formatted(HOST, port.getLocalPort());
      member
          .system()
          .actorSelection(path)
          .tell("hello", org.apache.pekko.actor.ActorRef.noSender());

      // Pekko opens two connections at once, so the others are new attempts.
      for (int i = 0; i < 4; i++) {
        try (var socket = port.accept()) {
          assertThat(socket.getInputStream().read()).isEqualTo('I');
        }
      }
    }
  }

  @Test
  void anEscapedNameIsResolvedAsTheOriginal() throws Exception {
    var member = start(Map.of());
    try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      var host = "x" + HexFormat.of().formatHex(HOST.getBytes(UTF_8)) + ".sampo.invalid";
      var path = "pekko://sampo-control@%s:%d/system".formatted(host, port.getLocalPort());
      member
          .system()
          .actorSelection(path)
          .tell("hello", org.apache.pekko.actor.ActorRef.noSender());

      try (var socket = port.accept()) {
        var in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(1);
        assertThat(member.network().controlPortGuard().admits(in.readNBytes(in.readShort())))
            .isTrue();
      }
    }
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
  @Tag("extended")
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
