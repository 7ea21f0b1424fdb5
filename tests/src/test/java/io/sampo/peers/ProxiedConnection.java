package io.sampo.peers;

import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.io.IOUtils;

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

  private static final int DIRECTIONS = 2;

  /** Received bytes and their delivery time. An empty array marks the end of the stream. */
  private record Chunk(byte[] bytes, long dueNanos) {}

  private final PartitionProxy network;

  final Link link;

  private final Socket caller;
  private final Socket target;
  private final AtomicInteger ended = new AtomicInteger();

  ProxiedConnection(PartitionProxy network, Link link, Socket caller, Socket target) {
    this.network = network;
    this.link = link;
    this.caller = caller;
    this.target = target;
  }

  void start() throws IOException {
    caller.setTcpNoDelay(true);
    target.setTcpNoDelay(true);
    direction(caller, target, link);
    direction(target, caller, link.back());
  }

  private void direction(Socket in, Socket out, Link way) {
    var queue = new ArrayBlockingQueue<Chunk>(CHUNKS);
    Thread.ofVirtual().start(() -> read(in, queue, way));
    Thread.ofVirtual().start(() -> write(queue, out, way));
  }

  private void read(Socket in, BlockingQueue<Chunk> queue, Link way) {
    try {
      try {
        var buffer = new byte[CHUNK_BYTES];
        var stream = in.getInputStream();
        for (int length = stream.read(buffer); length > 0; length = stream.read(buffer)) {
          queue.put(chunk(Arrays.copyOf(buffer, length), way));
        }
      } catch (IOException _) {
        // Treat a reset as end of stream, delivered after the preceding data.
      }
      queue.put(chunk(new byte[0], way));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Chunk chunk(byte[] bytes, Link way) {
    return new Chunk(bytes, System.nanoTime() + network.delayOf(way).toNanos());
  }

  private void write(BlockingQueue<Chunk> queue, Socket out, Link way) {
    try {
      var stream = out.getOutputStream();
      while (true) {
        var chunk = queue.take();
        TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
        network.awaitOpen(way);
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

  void close() {
    network.ended(this);
    IOUtils.closeQuietly(caller, target);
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
