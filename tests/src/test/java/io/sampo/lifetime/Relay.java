package io.sampo.lifetime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Forwards a loopback port to a server, until it is cut. Thread-safe. */
final class Relay implements AutoCloseable {
  private static final int BACKLOG = 128;

  private final ServerSocket listener;
  private final int target;
  private final Set<Socket> callers = ConcurrentHashMap.newKeySet();
  private volatile boolean isCut;

  Relay(int target) {
    this.target = target;
    try {
      listener = new ServerSocket(0, BACKLOG, InetAddress.ofLiteral("127.0.0.1"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().start(this::accept);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** Closes all connections, now and until {@link #heal}. */
  void cut() {
    isCut = true;
    callers.forEach(Relay::closeQuietly);
  }

  void heal() {
    isCut = false;
  }

  private void accept() {
    try {
      while (true) {
        var caller = listener.accept();
        callers.add(caller);
        Thread.ofVirtual().start(() -> serve(caller));
      }
    } catch (IOException _) {
      // The listener was closed.
    }
  }

  private void serve(Socket caller) {
    try (caller;
        var server = new Socket(listener.getInetAddress(), target)) {
      if (!isCut) {
        caller.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        Thread.ofVirtual().start(() -> forward(server, caller));
        forward(caller, server);
      }
    } catch (IOException _) {
      // The server is down, which the caller sees as a closed connection.
    } finally {
      callers.remove(caller);
    }
  }

  private static void forward(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // Either side has closed the connection.
    }
  }

  private static void closeQuietly(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception _) {
      // It is unusable either way.
    }
  }

  @Override
  public void close() {
    closeQuietly(listener);
    cut();
  }
}
