package io.sampo.cluster.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SocketAcceptorTest {
  private static final ActorSystem SYSTEM = ActorSystem.create("socket-acceptor-test");
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Flow<ByteString, ByteString, NotUsed> ECHO = Flow.create();

  private final List<SocketAcceptor> acceptors = new ArrayList<>();
  private final AtomicInteger accepted = new AtomicInteger();

  /** The request that the first connection runs. */
  private final CompletableFuture<Void> request = new CompletableFuture<>();

  @AfterEach
  void unbind() {
    acceptors.forEach(acceptor -> acceptor.unbind().toCompletableFuture().join());
  }

  @AfterAll
  static void stop() {
    var _ = SYSTEM.terminate();
  }

  @Test
  void echoesMoreThanTheBuffersHoldAfterTheClientStopsSending() throws Exception {
    var sent = new byte[24 << 20];
    new SplittableRandom(1).nextBytes(sent);
    try (var client = connect(bind(0, 1, ECHO));
        var threads = Executors.newSingleThreadExecutor()) {
      var sending =
          threads.submit(() -> {
            client.getOutputStream().write(sent);
            client.shutdownOutput();
            return true;
          });

      assertThat(Arrays.mismatch(client.getInputStream().readAllBytes(), sent)).isEqualTo(-1);
      sending.get();
    }
  }

  @Test
  void servesAWaitingClientWhenAConnectionCloses() throws IOException {
    var acceptor = bind(0, 1, ECHO);
    try (var first = connect(acceptor);
        var second = connect(acceptor)) {
      second.getOutputStream().write(2);
      assertEchoes(first);
      assertThat(accepted).hasValue(1);

      first.shutdownOutput();

      assertThat(second.getInputStream().read()).isEqualTo(2);
    }
  }

  @Test
  void aFullPortClosesTheConnectionThatHasBeenIdleLongest() throws IOException {
    var acceptor = bind(0, 3, ECHO);
    try (var busy = connect(acceptor);
        var idle = connect(acceptor);
        var recent = connect(acceptor)) {
      assertEchoes(recent);
      try (var newcomer = connect(acceptor)) {
        assertEchoes(newcomer);
      }

      assertThat(idle.getInputStream().read()).isEqualTo(-1);
      assertEchoes(busy);
      assertEchoes(recent);
    }
  }

  @Test
  void freesThePortAndKeepsConnectionsWhenUnbound() throws IOException {
    var acceptor = bind(0, 2, ECHO);
    int port = acceptor.address().getPort();
    try (var client = connect(acceptor)) {
      assertEchoes(client);
      assertThatThrownBy(() -> bind(port, 2, ECHO)).isInstanceOf(BindException.class);

      acceptor.unbind().toCompletableFuture().join();

      assertThatThrownBy(() -> connect(acceptor).close()).isInstanceOf(ConnectException.class);
      assertEchoes(client);
    }
  }

  @Test
  void resetsTheConnectionIfTheStreamFails() throws IOException {
    var failing =
        ECHO.<ByteString>map(_ -> {
          throw new IOException("the response is incomplete");
        });
    try (var client = connect(bind(0, 1, failing))) {
      client.getOutputStream().write(1);

      assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketException.class);
    }
  }

  @Test
  void failsTheStreamIfTheClientResets() throws IOException {
    var ended = new CompletableFuture<Throwable>();
    var watched =
        ECHO.watchTermination(
            (_, done) -> done.whenComplete((_, failure) -> ended.complete(failure)));
    try (var client = connect(bind(0, 1, watched))) {
      assertEchoes(client);
      client.setSoLinger(true, 0);
    }

    assertThat(ended.join()).isInstanceOf(StreamTcpException.class);
  }

  private SocketAcceptor bind(
      int port, int maxConnections, Flow<ByteString, ByteString, ?> protocol) throws IOException {
    var acceptor =
        SocketAcceptor.bind(
            new InetSocketAddress(LOOPBACK, port),
            ServerSettings.create(SYSTEM).withMaxConnections(maxConnections),
            (socket, _) -> {
              if (accepted.incrementAndGet() == 1) {
                var _ = socket.connection().keepFor(request);
              }
              var _ = protocol.join(socket).run(SYSTEM);
            });
    acceptors.add(acceptor);
    return acceptor;
  }

  private static Socket connect(SocketAcceptor acceptor) throws IOException {
    return new Socket(LOOPBACK, acceptor.address().getPort());
  }

  private static void assertEchoes(Socket client) throws IOException {
    client.getOutputStream().write(7);
    assertThat(client.getInputStream().read()).isEqualTo(7);
  }
}
