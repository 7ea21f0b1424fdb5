package io.sampo.node.pod;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.toSet;

import io.sampo.runtime.ListenAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers other pods by probing the addresses of the headless Service. A REST port that is served
 * identifies a cluster member. A pod with an empty volume announces itself by sending its name to
 * anyone who connects to its p2p port. That port is free until the pod starts its node.
 */
public record TcpPodProber(Pod self, String bindHost, int restPort, int p2pPort)
    implements PodProber {
  private static final Logger LOG = LoggerFactory.getLogger(TcpPodProber.class);
  private static final String EMPTY = "sampo: empty volume in ";
  private static final int MAX_ANNOUNCEMENT_BYTES = 128;
  private static final int TIMEOUT_MILLIS = 1000;

  @Override
  public Optional<String> findMember() {
    return addresses().filter(this::servesClients).findFirst().map(TcpPodProber::host);
  }

  @Override
  public Set<String> findEmptyPods() {
    return addresses().flatMap(address -> announcedName(address).stream()).collect(toSet());
  }

  @Override
  public Closeable announceEmpty() throws IOException {
    var address = ListenAddress.of(new InetSocketAddress(InetAddress.getByName(bindHost), p2pPort));
    var server = new ServerSocket(p2pPort, 0, address.getAddress());
    var announcing =
        CompletableFuture.runAsync(
            () -> announce(server), Thread.ofPlatform().daemon().name("sampo-discovery")::start);
    return () -> {
      server.close();
      announcing.join(); // the port stays bound until accept has returned
    };
  }

  private void announce(ServerSocket server) {
    while (!server.isClosed()) {
      try (var socket = server.accept()) {
        socket.getOutputStream().write((EMPTY + self.name()).getBytes(US_ASCII));
      } catch (IOException e) {
        LOG.debug("An announcement was not sent: {}", e.toString());
      }
    }
  }

  private Stream<InetAddress> addresses() {
    try {
      return Stream.of(InetAddress.getAllByName(self.service()));
    } catch (UnknownHostException _) {
      return Stream.empty(); // DNS has no pod addresses yet
    }
  }

  /** A pod opens its port before it joins, but only a member ends a connection without requests. */
  private boolean servesClients(InetAddress address) {
    var socket = new Socket();
    try (socket) {
      socket.connect(new InetSocketAddress(address, restPort), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.shutdownOutput();
      var _ = socket.getInputStream().read();
      return true;
    } catch (IOException e) {
      return socket.isConnected() && !(e instanceof SocketTimeoutException);
    }
  }

  private Optional<String> announcedName(InetAddress address) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, p2pPort), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      var text = new String(socket.getInputStream().readNBytes(MAX_ANNOUNCEMENT_BYTES), US_ASCII);
      return text.startsWith(EMPTY)
          ? Optional.of(text.substring(EMPTY.length()))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static String host(InetAddress address) {
    var text = address.getHostAddress();
    return address instanceof Inet6Address ? "[" + text + "]" : text;
  }
}
