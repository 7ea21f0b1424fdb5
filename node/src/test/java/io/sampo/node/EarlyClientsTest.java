package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.PeerUri;
import io.sampo.node.pod.Pod;
import io.sampo.node.pod.TcpPodProber;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.StartFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that connect to a peer while it starts. */
@Timeout(180)
class EarlyClientsTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path folder;
  private final List<Peer> peers = new ArrayList<>();

  @AfterEach
  void stopAll() {
    peers.reversed().forEach(Peer::stop);
  }

  @Test
  void aPeerAcceptsConnectionsBeforeItJoinsAndRespondsWithTheClustersMetadata() throws Exception {
    var first = new Peer(null);
    first.start();
    first.create("old");
    first.stop();

    var second = new Peer(first);
    var joining = second.startInBackground();
    try (var rest = connect(second.restPort);
        var _ = connect(second.grpcPort)) {
      send(rest, "/collections/old/exists");
      assertThat(second.prober().findMember()).isEmpty();
      first.start();

      assertThat(response(rest)).startsWith("HTTP/1.1 200").contains("\"exists\":true");
    } finally {
      joining.get();
    }
    assertThat(second.prober().findMember()).contains(HOST);
  }

  @Test
  @Tag("long")
  void aPeerThatNeverGetsTheMetadataAsksClientsToRetry() throws Exception {
    var first = new Peer(null);
    first.start();
    first.create("old");
    var second = new Peer(first);
    second.advertisedPort = FreePortAllocator.next();
    second.start();

    assertThat(second.get("/collections/old"))
        .startsWith("HTTP/1.1 503")
        .contains("not yet received");
    assertThat(second.get("/healthz")).startsWith("HTTP/1.1 200");
  }

  @Test
  @Tag("long")
  void aRestartedPeerCatchesUpFirstUnlessItFindsNoLeader() throws Exception {
    var first = new Peer(null);
    first.start();
    var second = new Peer(first);
    var third = new Peer(first);
    for (var peer : List.of(second, third)) {
      peer.start();
    }
    for (var peer : List.of(second, third)) {
      await(() -> peer.get("/cluster").contains("\"is_voter\":true"));
    }
    third.stop();
    first.create("missed");

    var restarting = third.startInBackground();
    try (var rest = connect(third.restPort)) {
      send(rest, "/collections/missed/exists");
      assertThat(response(rest)).contains("\"exists\":true");
    } finally {
      restarting.get();
    }

    stopAll();
    third.start();
    await(() -> third.get("/collections/missed/exists").contains("\"exists\":true"));
  }

  @Test
  void aPeerThatCannotJoinFreesItsPorts() {
    var peer = new Peer(new Peer(null));
    peer.variables.put("QDRANT__CLUSTER__CONSENSUS__BOOTSTRAP_TIMEOUT_SEC", "1");

    assertThatThrownBy(peer::start).isInstanceOf(StartFailure.class);

    for (int port : List.of(peer.restPort, peer.grpcPort)) {
      assertThatThrownBy(() -> new Socket(InetAddress.ofLiteral(HOST), port).close())
          .isInstanceOf(ConnectException.class);
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      assertThat(Thread.interrupted()).isFalse();
      LockSupport.parkNanos(20_000_000);
    }
  }

  private static Socket connect(int port) throws Exception {
    var connected = new ArrayList<Socket>();
    await(() -> {
      try {
        return connected.add(new Socket(InetAddress.ofLiteral(HOST), port));
      } catch (ConnectException _) {
        return false;
      }
    });
    connected.getFirst().setSoTimeout(120_000);
    return connected.getFirst();
  }

  private static void send(Socket socket, String path) throws IOException {
    var request = "GET %s HTTP/1.1\r\nHost: peer\r\nConnection: close\r\n\r\n".formatted(path);
    socket.getOutputStream().write(request.getBytes(UTF_8));
  }

  private static String response(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  /** A peer that keeps its ports and its folder when it restarts. */
  private final class Peer {
    final int restPort = FreePortAllocator.next();
    final int grpcPort = FreePortAllocator.next();
    final int p2pPort = FreePortAllocator.next();
    final Map<String, String> variables = new HashMap<>();
    final Optional<Peer> bootstrap;
    int advertisedPort = p2pPort;
    volatile @Nullable Node node;

    Peer(@Nullable Peer bootstrap) {
      this.bootstrap = Optional.ofNullable(bootstrap);
      variables.put("QDRANT__SERVICE__HOST", HOST);
      variables.put("QDRANT__SERVICE__HTTP_PORT", Integer.toString(restPort));
      variables.put("QDRANT__SERVICE__GRPC_PORT", Integer.toString(grpcPort));
      variables.put("QDRANT__CLUSTER__ENABLED", "true");
      variables.put("QDRANT__CLUSTER__P2P__PORT", Integer.toString(p2pPort));
      variables.put("QDRANT__CLUSTER__CONSENSUS__BOOTSTRAP_TIMEOUT_SEC", "120");
      peers.add(this);
    }

    PeerUri uri() {
      return PeerUri.parse("http://%s:%d".formatted(HOST, advertisedPort));
    }

    void start() throws IOException, StartFailure {
      var home = Files.createDirectories(folder.resolve(Integer.toString(p2pPort)));
      var loaded = (ConfigLoadResult.Valid) ConfigLoader.load(home, variables, Optional.empty());
      var arguments =
          new ClusterArguments(
              Optional.of(uri()), bootstrap.map(Peer::uri), false, false, List.of());
      node = Node.start(loaded.settings(), arguments);
    }

    FutureTask<?> startInBackground() {
      var task =
          new FutureTask<>(() -> {
            start();
            return true;
          });
      Thread.ofPlatform().start(task);
      return task;
    }

    void stop() {
      Optional.ofNullable(node).ifPresent(Node::stop);
      node = null;
    }

    void create(String collection) throws Exception {
      await(() -> get("/readyz").startsWith("HTTP/1.1 200"));
      new StartedNode(Objects.requireNonNull(node), restPort, grpcPort)
          .result(
              "PUT /collections/" + collection,
              "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}");
    }

    String get(String path) throws Exception {
      try (var socket = connect(restPort)) {
        send(socket, path);
        return response(socket);
      }
    }

    TcpPodProber prober() {
      var pod = Pod.of(Map.of("POD_NAME", "db-1", "SERVICE_NAME", HOST));
      return new TcpPodProber(pod, HOST, restPort, p2pPort);
    }
  }
}
