package io.sampo.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.harness.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PartitionProxyTest {
  private static final int SILENCE_MILLIS = 200;
  private static final int ARRIVAL_MILLIS = 10_000;
  private static final int CALLED = 1;

  private PartitionProxy network;
  private ServerSocket server;

  @BeforeEach
  void open() throws IOException {
    Clusters.requireLoopbackNetwork();
    network = new PartitionProxy();
    server = new ServerSocket(FreePortAllocator.next(), 8, InetAddress.ofLiteral("127.0.0.1"));
    for (int caller : List.of(0, 2)) {
      network.openRoute(caller, CALLED, "127.0.0.1", List.of(server.getLocalPort()));
    }
  }

  @AfterEach
  void close() throws IOException {
    if (server != null) {
      server.close();
      network.close();
    }
  }

  @Test
  void bytesPassBothWays() throws IOException {
    try (var pair = call(0)) {
      send(pair.caller, "there");
      send(pair.target, "back");

      arrives(pair.target, "there");
      arrives(pair.caller, "back");
    }
  }

  @Test
  void aCutDirectionStallsAndTheOtherGoesOn() throws IOException {
    try (var pair = call(0)) {
      network.cut(0, CALLED);
      send(pair.caller, "there");
      send(pair.target, "back");

      isSilent(pair.target);
      arrives(pair.caller, "back");

      network.heal();
      arrives(pair.target, "there");
    }
  }

  @Test
  void theWayBackIsADirectionOfItsOwn() throws IOException {
    try (var pair = call(0)) {
      network.cut(CALLED, 0);
      send(pair.caller, "there");
      send(pair.target, "back");

      arrives(pair.target, "there");
      isSilent(pair.caller);
    }
  }

  @Test
  void aCutConcernsOnlyThosePeers() throws IOException {
    try (var isolated = call(0);
        var other = call(2)) {
      network.isolate(0);
      send(isolated.caller, "lost");
      send(other.caller, "heard");

      arrives(other.target, "heard");
      isSilent(isolated.target);
    }
  }

  @Test
  void aConnectionMadeOverACutDirectionIsSilentUntilHealing() throws IOException {
    network.isolateIn(CALLED);
    try (var pair = call(0)) {
      send(pair.caller, "early");
      isSilent(pair.target);
      network.heal();
      arrives(pair.target, "early");
    }
  }

  @Test
  void theEndComesAfterWhatWasHeldBack() throws IOException {
    try (var pair = call(0)) {
      network.cut(0, CALLED);
      send(pair.caller, "last words");
      pair.caller.close();
      isSilent(pair.target);

      network.heal();
      arrives(pair.target, "last words");
      assertThat(pair.target.getInputStream().read()).isNegative();
    }
  }

  @Test
  void aLateDirectionIsLate() throws IOException {
    try (var pair = call(0)) {
      network.delay(0, CALLED, Duration.ofMillis(300));
      var from = System.nanoTime();
      send(pair.caller, "slow");
      arrives(pair.target, "slow");

      assertThat(Waits.since(from)).isGreaterThan(Duration.ofMillis(290));
    }
  }

  @Test
  void aPeerThatIsDownEndsTheConnection() throws IOException {
    server.close();
    try (var caller = new Socket(network.host(0, CALLED), server.getLocalPort())) {
      caller.setSoTimeout(ARRIVAL_MILLIS);
      assertThatThrownBy(
              () -> {
                if (caller.getInputStream().read() < 0) {
                  throw new IOException("ended");
                }
              })
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  private record Pair(Socket caller, Socket target) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      caller.close();
      target.close();
    }
  }

  /** Opens a connection from a peer. */
  private Pair call(int peer) throws IOException {
    return new Pair(new Socket(network.host(peer, CALLED), server.getLocalPort()), server.accept());
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static void arrives(Socket socket, String text) throws IOException {
    socket.setSoTimeout(ARRIVAL_MILLIS);
    assertThat(socket.getInputStream().readNBytes(text.length()))
        .asString(StandardCharsets.ISO_8859_1)
        .isEqualTo(text);
  }

  private static void isSilent(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }
}
