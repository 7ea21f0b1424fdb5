package io.sampo.cluster.socket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that waits for sockets and passes their readiness to handlers. A socket stays registered
 * between requests, so a request costs no system call to renew the interest (decision 0039).
 */
final class SocketPoller {
  private static final Logger LOG = LoggerFactory.getLogger(SocketPoller.class);

  /** The most bytes that one read takes from a socket. */
  private static final int READ_BYTES = 64 << 10;

  private final Selector selector;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
  private volatile boolean stopping;

  /** Handles a ready socket on the poller's thread. Must not block. */
  interface Handler {
    /** Handles the key's ready operations. {@code buffer} is scratch space for one read. */
    void onReady(SelectionKey key, ByteBuffer buffer);
  }

  private SocketPoller(Selector selector) {
    this.selector = selector;
  }

  static SocketPoller start(String name) throws IOException {
    var poller = new SocketPoller(Selector.open());
    Thread.ofPlatform().daemon().name(name).start(poller::run);
    return poller;
  }

  /** Registers a non-blocking socket for reading. */
  SelectionKey register(SocketChannel channel, Handler handler) throws IOException {
    var key = channel.register(selector, SelectionKey.OP_READ, handler);
    selector.wakeup();
    return key;
  }

  /** Ends the thread. The caller closes the sockets. */
  void stop() {
    stopping = true;
    selector.wakeup();
  }

  private void run() {
    try (selector) {
      while (!stopping) {
        selector.select(this::dispatch);
      }
    } catch (IOException e) {
      LOG.error("Cannot wait for client connections", e);
    }
  }

  private void dispatch(SelectionKey key) {
    try {
      ((Handler) key.attachment()).onReady(key, buffer.clear());
    } catch (CancelledKeyException _) {
      // Another thread has just closed the socket.
    }
  }
}
