package io.sampo.cluster.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that accepts the connections of a port, while {@link ConnectionSlots} has room. Further
 * clients wait in the operating system's queue. The pollers run until the port and its last
 * connection are closed.
 */
final class SocketAcceptor {
  private static final Logger LOG = LoggerFactory.getLogger(SocketAcceptor.class);

  /** A poller only copies bytes, so it keeps several threads that process requests busy. */
  private static final int PROCESSORS_PER_POLLER = 8;

  /** The pause after a failure, such as reaching the limit of open files. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final ServerSocketChannel server;
  private final InetSocketAddress address;
  private final ServerSettings settings;
  private final BiConsumer<SocketStage, InetSocketAddress> handler;
  private final List<SocketPoller> pollers = new ArrayList<>();
  private final ConnectionSlots slots;
  private final Thread thread;
  private final CompletableFuture<Void> unbound = new CompletableFuture<>();

  /** The open connections, plus one while the port is bound. */
  private final AtomicInteger users = new AtomicInteger(1);

  private SocketAcceptor(
      ServerSocketChannel server,
      ServerSettings settings,
      BiConsumer<SocketStage, InetSocketAddress> handler)
      throws IOException {
    this.server = server;
    this.settings = settings;
    this.handler = handler;
    address = (InetSocketAddress) server.getLocalAddress();
    slots = new ConnectionSlots(settings.getMaxConnections());
    int count = Math.ceilDiv(Runtime.getRuntime().availableProcessors(), PROCESSORS_PER_POLLER);
    for (int i = 0; i < count; i++) {
      pollers.add(SocketPoller.start("sampo-sockets-" + address.getPort() + "-" + i));
    }
    thread =
        Thread.ofPlatform().daemon().name("sampo-accept-" + address.getPort()).unstarted(this::run);
  }

  /**
   * Binds a port and starts accepting.
   *
   * @param handler runs the stage of each connection, given with the client's address
   */
  static SocketAcceptor bind(
      InetSocketAddress address,
      ServerSettings settings,
      BiConsumer<SocketStage, InetSocketAddress> handler)
      throws IOException {
    var server = ReservedPorts.take(address);
    try {
      if (!server.socket().isBound()) {
        server.socket().bind(address, settings.getBacklog());
      }
      var acceptor = new SocketAcceptor(server, settings, handler);
      acceptor.thread.start();
      return acceptor;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  InetSocketAddress address() {
    return address;
  }

  /** Stops accepting, and completes when the port is free. Open connections are not affected. */
  CompletionStage<Void> unbind() {
    thread.interrupt();
    return unbound;
  }

  private void run() {
    try (server) {
      for (int next = 0; server.isOpen(); next = (next + 1) % pollers.size()) {
        accept(pollers.get(next));
      }
    } catch (InterruptedException | IOException _) {
      // The port was unbound.
    } finally {
      release();
      unbound.complete(null);
    }
  }

  private void accept(SocketPoller poller) throws InterruptedException {
    try {
      serve(server.accept(), poller);
    } catch (IOException e) {
      if (server.isOpen()) {
        LOG.warn("Cannot accept a connection on port {}: {}", address.getPort(), e.getMessage());
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  private void serve(SocketChannel channel, SocketPoller poller)
      throws IOException, InterruptedException {
    OpenConnection connection;
    try {
      connection = slots.acquire();
    } catch (InterruptedException e) {
      channel.close();
      throw e;
    }
    users.incrementAndGet();
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      settings.getSocketOptions().forEach(option -> option.afterConnect(channel.socket()));
      handler.accept(
          new SocketStage(channel, poller, connection, () -> onClosed(connection)),
          (InetSocketAddress) channel.getRemoteAddress());
    } catch (IOException | RuntimeException e) {
      // The client has already left, or the actor system is stopping.
      LOG.debug("Dropping a new connection on port {}", address.getPort(), e);
      channel.close();
      onClosed(connection);
    }
  }

  private void onClosed(OpenConnection connection) {
    slots.release(connection);
    release();
  }

  private void release() {
    if (users.decrementAndGet() == 0) {
      pollers.forEach(SocketPoller::stop);
    }
  }
}
