package io.sampo.peers;

import io.sampo.harness.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.commons.io.function.Uncheck;

/**
 * A TCP proxy that injects partitions and delays between local peers. Peers bind to 127.0.0.1 and
 * each advertises its own loopback address, where the proxy listens on the same ports and forwards
 * traffic.
 *
 * <p>The caller is identified from the first bytes: the data plane greeting and the remoting
 * handshake both contain the sender's address as text. TLS hides those, so peers can instead use
 * <i>routes</i>, each of which has an address that only one caller connects to. A cut direction
 * stalls without closing connections: as with TCP under packet loss, the data arrives in order
 * after healing. A connection opened over a cut direction is silent until then. Thread-safe.
 */
public final class PartitionProxy implements AutoCloseable {
  private static final int BACKLOG = 64;

  /** Keeps address octets away from the reserved values 0 and 255. */
  private static final int PEERS_PER_OCTET = 250;

  private final String prefix;
  private final Set<Link> cuts = new HashSet<>();
  private final Map<Link, Duration> delays = new HashMap<>();
  private final Set<Integer> peers = new HashSet<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
  private boolean closed;

  /** A port of the proxy. {@code from} is the caller if the port belongs to a route. */
  private record Listener(OptionalInt from, int to, ServerSocket socket, Thread acceptor) {
    /** Waits for the acceptor too, which holds the port until it has woken. */
    void close() {
      Uncheck.run(socket::close);
      Waits.await(acceptor::join);
    }
  }

  private PartitionProxy(String prefix) {
    this.prefix = prefix;
  }

  /** Returns whether this machine has a whole loopback network rather than a single address. */
  public static boolean isPossible() {
    try (var socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress("127.0.253.1", 0));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Creates a network on a random loopback prefix, with no peers and no partitions. */
  public static PartitionProxy create() {
    var random = ThreadLocalRandom.current();
    return new PartitionProxy("127." + random.nextInt(1, PEERS_PER_OCTET) + ".");
  }

  /** Returns the address that a peer advertises. */
  public String host(int peer) {
    return prefix + peer / PEERS_PER_OCTET + "." + (peer % PEERS_PER_OCTET + 1);
  }

  /** Returns the address of the route from one peer to another. Both must be below 250. */
  public String host(int from, int to) {
    return prefix + (from + 1) + "." + (to + 1);
  }

  /** Starts forwarding connections to a peer's port. */
  public void serve(int peer, int port) {
    change(() -> peers.add(peer));
    listen(
        OptionalInt.empty(),
        peer,
        host(peer),
        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
  }

  /** Starts forwarding the ports of a route to the same ports of {@code target}. */
  public void openRoute(int from, int to, String target, List<Integer> ports) {
    for (int port : ports) {
      listen(OptionalInt.of(from), to, host(from, to), new InetSocketAddress(target, port));
    }
  }

  /** Ends the connections of a route, and refuses new ones. */
  public void closeRoute(int from, int to) {
    for (var listener : listeners) {
      if (listener.from().equals(OptionalInt.of(from)) && listener.to() == to) {
        listener.close();
      }
    }
    listeners.removeIf(listener -> listener.socket().isClosed());
    connections.stream()
        .filter(connection -> connection.link(true).equals(Optional.of(new Link(from, to))))
        .forEach(ProxiedConnection::close);
  }

  private void listen(OptionalInt from, int to, String host, InetSocketAddress target) {
    try {
      var socket = new ServerSocket();
      socket.bind(new InetSocketAddress(host, target.getPort()), BACKLOG);
      var acceptor = Thread.ofVirtual().start(() -> accept(socket, from, to, target));
      listeners.add(new Listener(from, to, socket, acceptor));
    } catch (IOException e) {
      throw new UncheckedIOException("port " + target.getPort() + " of " + host, e);
    }
  }

  private void accept(ServerSocket listener, OptionalInt from, int to, InetSocketAddress target) {
    try {
      while (true) {
        var caller = listener.accept();
        Thread.ofVirtual().start(() -> connect(listener, caller, from, to, target));
      }
    } catch (SocketException _) {
      // The listener was closed.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void connect(
      ServerSocket listener, Socket caller, OptionalInt from, int to, InetSocketAddress target) {
    try {
      var called = new Socket();
      try {
        called.connect(target);
      } catch (IOException e) {
        called.close();
        throw e;
      }
      var connection = new ProxiedConnection(this, from, to, caller, called);
      connections.add(connection);
      if (listener.isClosed()) {
        connection.close();
      } else {
        connection.start();
      }
    } catch (IOException _) {
      // The connection is already accepted, so a reset is the closest thing to refusing it.
      ProxiedConnection.reset(caller);
    }
  }

  void ended(ProxiedConnection connection) {
    connections.remove(connection);
  }

  /** Returns the peers that can connect to this peer: all but itself. */
  synchronized Collection<Integer> callersOf(int peer) {
    return peers.stream().filter(other -> other != peer).toList();
  }

  /** Blocks traffic in one direction. */
  public void cut(int from, int to) {
    change(() -> cuts.add(new Link(from, to)));
  }

  /** Blocks traffic between two peers in both directions. */
  public void cutBothWays(int one, int other) {
    cut(one, other);
    cut(other, one);
  }

  /** Blocks all traffic to and from a peer. */
  public void isolate(int peer) {
    isolateOut(peer);
    isolateIn(peer);
  }

  /** Blocks a peer's outbound traffic only. */
  public void isolateOut(int peer) {
    callersOf(peer).forEach(other -> cut(peer, other));
  }

  /** Blocks a peer's inbound traffic only. */
  public void isolateIn(int peer) {
    callersOf(peer).forEach(other -> cut(other, peer));
  }

  /** Delays traffic in one direction. */
  public void delay(int from, int to, Duration by) {
    change(() -> delays.put(new Link(from, to), by));
  }

  /** Delays all traffic to and from a peer. */
  public void delayAll(int peer, Duration by) {
    for (var other : callersOf(peer)) {
      delay(peer, other, by);
      delay(other, peer, by);
    }
  }

  /** Ends all connections, and so loses the traffic that is held back. */
  public void closeConnections() {
    connections.forEach(ProxiedConnection::close);
  }

  /** Removes all cuts and delays, and delivers the traffic that was held back. */
  public void heal() {
    change(() -> {
      cuts.clear();
      delays.clear();
    });
  }

  private synchronized void change(Runnable change) {
    change.run();
    notifyAll();
  }

  synchronized Duration delayOf(Optional<Link> link) {
    return link.map(delays::get).orElse(Duration.ZERO);
  }

  /**
   * Waits until a connection's direction is not cut.
   *
   * @param forward whether the bytes flow toward the called peer
   */
  synchronized void awaitOpen(ProxiedConnection connection, boolean forward)
      throws InterruptedException {
    while (!closed && isCut(connection, forward)) {
      wait();
    }
  }

  /**
   * Returns whether the direction is cut. A connection from an unidentified caller counts as cut if
   * any peer is cut off from the called peer.
   */
  private boolean isCut(ProxiedConnection connection, boolean forward) {
    var known = connection.link(forward);
    int called = connection.called();
    return known
        .map(cuts::contains)
        .orElseGet(
            () -> cuts.stream().anyMatch(cut -> (forward ? cut.to() : cut.from()) == called));
  }

  /** Wakes the waiting connections after a caller has been identified. */
  void identified() {
    change(() -> {});
  }

  @Override
  public void close() {
    change(() -> closed = true);
    listeners.forEach(Listener::close);
    connections.forEach(ProxiedConnection::close);
  }
}
