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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.commons.io.function.Uncheck;

/**
 * A TCP proxy that injects partitions and delays between local peers. Each {@link Link} has a
 * <i>route</i>: a loopback address that only its caller connects to, and whose ports the proxy
 * forwards.
 *
 * <p>A cut direction stalls without closing connections: as with TCP under packet loss, the data
 * arrives in order after healing. A connection opened over a cut direction is silent until then.
 * Thread-safe.
 */
public final class PartitionProxy implements AutoCloseable {
  private static final int BACKLOG = 64;

  /** Keeps address octets away from the reserved values 0 and 255. */
  private static final int PEERS_PER_OCTET = 250;

  private final String prefix =
      "127." + ThreadLocalRandom.current().nextInt(1, PEERS_PER_OCTET) + ".";
  private final Set<Link> cuts = new HashSet<>();
  private final Map<Link, Duration> delays = new HashMap<>();
  private final Set<Integer> peers = new HashSet<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
  private boolean closed;

  /** A port of a route. */
  private record Listener(Link link, ServerSocket socket, Thread acceptor) {
    /** Waits for the acceptor too, which holds the port until it has woken. */
    void close() {
      Uncheck.run(socket::close);
      Waits.await(acceptor::join);
    }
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

  /** Returns the address of the route from one peer to another. */
  public String host(int from, int to) {
    return prefix + (from % PEERS_PER_OCTET + 1) + "." + (to % PEERS_PER_OCTET + 1);
  }

  /** Starts forwarding the ports of a route to the same ports of {@code target}. */
  public void openRoute(int from, int to, String target, List<Integer> ports) {
    change(() -> peers.addAll(List.of(from, to)));
    for (int port : ports) {
      Uncheck.run(() -> listen(new Link(from, to), new InetSocketAddress(target, port)));
    }
  }

  private void listen(Link link, InetSocketAddress target) throws IOException {
    var address = InetAddress.ofLiteral(host(link.from(), link.to()));
    var socket = new ServerSocket(target.getPort(), BACKLOG, address);
    var acceptor = Thread.ofVirtual().start(() -> accept(socket, link, target));
    listeners.add(new Listener(link, socket, acceptor));
  }

  /** Ends the connections of a route, and refuses new ones. */
  public void closeRoute(int from, int to) {
    listeners.stream()
        .filter(one -> one.link().equals(new Link(from, to)))
        .forEach(Listener::close);
    listeners.removeIf(listener -> listener.socket().isClosed());
    closeConnections(from, to);
  }

  private void accept(ServerSocket listener, Link link, InetSocketAddress target) {
    try {
      while (true) {
        var caller = listener.accept();
        Thread.ofVirtual().start(() -> connect(listener, caller, link, target));
      }
    } catch (SocketException _) {
      // The listener was closed.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void connect(ServerSocket listener, Socket caller, Link link, InetSocketAddress target) {
    try {
      var called = new Socket(target.getAddress(), target.getPort());
      var connection = new ProxiedConnection(this, link, caller, called);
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
  private synchronized Collection<Integer> callersOf(int peer) {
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

  /** Ends the connections that one peer has opened to another. */
  public void closeConnections(int from, int to) {
    connections.stream()
        .filter(connection -> connection.link.equals(new Link(from, to)))
        .forEach(ProxiedConnection::close);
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

  synchronized Duration delayOf(Link link) {
    return delays.getOrDefault(link, Duration.ZERO);
  }

  /** Waits until a direction is not cut. */
  synchronized void awaitOpen(Link link) throws InterruptedException {
    while (!closed && cuts.contains(link)) {
      wait();
    }
  }

  @Override
  public void close() {
    change(() -> closed = true);
    listeners.forEach(Listener::close);
    connections.forEach(ProxiedConnection::close);
  }
}
