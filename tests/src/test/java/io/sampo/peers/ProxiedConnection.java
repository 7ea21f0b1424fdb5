package io.sampo.peers;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One proxied connection: two sockets, with a reader and a writer thread per direction, so that a
 * delay does not reduce throughput.
 */
final class ProxiedConnection {
  private static final int CHUNK_BYTES = 16 * 1024;

  /**
   * Maximum chunks in flight. With the socket buffers, the sender stalls after about a megabyte.
   */
  private static final int CHUNKS = 48;

  /**
   * Length of the prefix searched for the caller's address; the handshake is in the first frame.
   */
  private static final int LOOKED_THROUGH_BYTES = 8 * 1024;

  private static final int DIRECTIONS = 2;

  /** Received bytes and their delivery time. An empty array marks the end of the stream. */
  private record Chunk(byte[] bytes, long dueNanos) {}

  private final PartitionProxy network;
  private final int called;
  private final Socket caller;
  private final Socket target;
  private final AtomicInteger ended = new AtomicInteger();
  private volatile OptionalInt from;
  private byte[] first = {};

  /** {@code from} is empty if the caller must be identified. */
  ProxiedConnection(
      PartitionProxy network, OptionalInt from, int called, Socket caller, Socket target) {
    this.from = from;
    this.network = network;
    this.called = called;
    this.caller = caller;
    this.target = target;
  }

  void start() throws IOException {
    caller.setTcpNoDelay(true);
    target.setTcpNoDelay(true);
    direction(caller, target, true);
    direction(target, caller, false);
  }

  /** Returns the index of the called peer. */
  int called() {
    return called;
  }

  /** Returns the link that this direction uses, or empty until the caller is identified. */
  Optional<Link> link(boolean forward) {
    var known = from;
    if (known.isEmpty()) {
      return Optional.empty();
    }
    var link = new Link(known.getAsInt(), called);
    return Optional.of(forward ? link : link.back());
  }

  private void direction(Socket in, Socket out, boolean forward) {
    var queue = new ArrayBlockingQueue<Chunk>(CHUNKS);
    Thread.ofVirtual().start(() -> read(in, queue, forward));
    Thread.ofVirtual().start(() -> write(queue, out, forward));
  }

  private void read(Socket in, BlockingQueue<Chunk> queue, boolean forward) {
    try {
      try {
        var buffer = new byte[CHUNK_BYTES];
        var stream = in.getInputStream();
        for (int length = stream.read(buffer); length > 0; length = stream.read(buffer)) {
          var bytes = Arrays.copyOf(buffer, length);
          if (forward && from.isEmpty()) {
            identify(bytes);
          }
          queue.put(new Chunk(bytes, due(forward)));
        }
      } catch (IOException _) {
        // Treat a reset as end of stream, delivered after the preceding data.
      }
      queue.put(new Chunk(new byte[0], due(forward)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private long due(boolean forward) {
    return System.nanoTime() + network.delayOf(link(forward)).toNanos();
  }

  private void write(BlockingQueue<Chunk> queue, Socket out, boolean forward) {
    try {
      var stream = out.getOutputStream();
      while (true) {
        var chunk = queue.take();
        TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
        network.awaitOpen(this, forward);
        if (chunk.bytes().length == 0) {
          out.shutdownOutput();
          break;
        }
        stream.write(chunk.bytes());
      }
    } catch (IOException _) {
      close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (ended.incrementAndGet() == DIRECTIONS) {
      close();
    }
  }

  /** Identifies the caller from its first bytes. Called only by the forward reader thread. */
  private void identify(byte[] bytes) {
    if (first.length >= LOOKED_THROUGH_BYTES) {
      return;
    }
    int known = first.length;
    first = Arrays.copyOf(first, known + bytes.length);
    System.arraycopy(bytes, 0, first, known, bytes.length);
    var text = new String(first, StandardCharsets.ISO_8859_1);
    int earliest = Integer.MAX_VALUE;
    for (int peer : network.callersOf(called)) {
      int at = indexOf(text, network.host(peer));
      if (at >= 0 && at < earliest) {
        earliest = at;
        from = OptionalInt.of(peer);
      }
    }
    if (from.isPresent()) {
      first = new byte[0];
      network.identified();
    }
  }

  /** Finds an address as a whole token: 127.0.5.1 does not match 127.0.5.12. */
  private static int indexOf(String text, String host) {
    for (int at = text.indexOf(host); at >= 0; at = text.indexOf(host, at + 1)) {
      int end = at + host.length();
      if (end < text.length() && !Character.isDigit(text.charAt(end))) {
        return at;
      }
    }
    return -1;
  }

  void close() {
    network.ended(this);
    close(caller);
    close(target);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }

  /** Resets a connection, as a closed port does. */
  static void reset(Socket socket) {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }
}
