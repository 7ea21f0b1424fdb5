package io.sampo.cluster.wire;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A peer network endpoint for tests, on a free loopback port. It starts as a stranger. */
public final class TestPeer implements AutoCloseable {
  static final Duration SILENCE_LIMIT = Duration.ofMillis(1500);

  public static final UUID CLUSTER = new UUID(1, 2);

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String HOST = "127.0.0.1";
  private static final String ARTERY = "pekko.remote.artery.";
  private static final Config LOCAL =
      ConfigFactory.parseMap(
          Map.of(
              "pekko.loglevel",
              "OFF",
              "pekko.coordinated-shutdown.run-by-actor-system-terminate",
              "off"));

  private final PeerNetwork network;
  private long member;

  private TestPeer(PeerNetwork network) {
    this.network = network;
  }

  public static TestPeer start() {
    return start(FreePortAllocator.next());
  }

  /** Starts a peer on the given port. */
  public static TestPeer start(int port) {
    return new TestPeer(PeerNetwork.start(settings(port), SILENCE_LIMIT, System::nanoTime));
  }

  /**
   * Starts a peer whose clock stands still, so that it waits for peers that send it no heartbeats.
   * It does not reconnect after a refused connection.
   */
  public static TestPeer startWithStoppedClock() {
    return new TestPeer(
        PeerNetwork.start(settings(FreePortAllocator.next()), SILENCE_LIMIT, () -> 0));
  }

  /** Returns loopback network settings. Port 0 selects any free port. */
  public static NetworkSettings settings(int port) {
    return new NetworkSettings(
        new PeerAddress(HOST, port),
        HOST,
        port,
        PATIENCE,
        Optional.empty(),
        PeerAuthenticationPolicy.NONE);
  }

  /** Creates an empty actor system, without remoting like a peer's data plane. */
  public static ActorSystem<Void> system(Config more) {
    return ActorSystem.create(
        Behaviors.empty(),
        "sampo-test",
        more.withFallback(LOCAL).withFallback(ConfigFactory.load()));
  }

  /** Returns a Pekko remoting configuration for loopback. Port 0 selects any free port. */
  public static Config remoting(int port) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider",
                "remote",
                ARTERY + "transport",
                "tcp",
                ARTERY + "canonical.hostname",
                HOST,
                ARTERY + "canonical.port",
                port))
        .withFallback(LOCAL);
  }

  /** Makes this peer a member of {@link #CLUSTER}. */
  public TestPeer as(long id) {
    network.identify(CLUSTER, id);
    member = id;
    return this;
  }

  /** Tells this peer where another member listens. */
  public TestPeer knowing(TestPeer other) {
    network.suggestAddress(other.member, other.address());
    return this;
  }

  public long member() {
    return member;
  }

  public PeerNetwork network() {
    return network;
  }

  /** Returns a new client that calls others by their address or member id. */
  public PeerClient client() {
    return PeerClient.over(network, PeerDirectory.empty(new PeerId(1)), Runnable::run);
  }

  public PeerAddress address() {
    return network.address();
  }

  public String uri() {
    return "http://" + address();
  }

  @Override
  public void close() {
    network.close();
  }
}
