package io.sampo.cluster.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Allocates ports for servers whose address must be known before they listen, in AOT training runs
 * and tests.
 *
 * <p>Ephemeral ports do not work for this: until the server listens, and between its restarts, the
 * operating system may assign the port to another socket.
 */
public final class FreePortAllocator {
  private static final int FIRST = 10_000;

  /** The first ephemeral port on Linux; other systems start higher. */
  private static final int FIRST_EPHEMERAL = 32_768;

  private static final int COUNT = FIRST_EPHEMERAL - FIRST;

  /**
   * The multiplier that derives a process's first port from its process id. The value is {@link
   * #COUNT} divided by the golden ratio, which spreads consecutive ids far apart.
   */
  private static final int SPREAD = 14_071;

  /** A counter that cycles through the port range, so that a port is reused as late as possible. */
  private static final AtomicLong TURN = new AtomicLong(ProcessHandle.current().pid() * SPREAD);

  private FreePortAllocator() {}

  /** Returns a free loopback port below the ephemeral range. */
  public static int next() {
    return firstFree(() -> FIRST + Math.floorMod(TURN.getAndIncrement(), COUNT));
  }

  static int firstFree(IntSupplier candidates) {
    for (int tried = 0; tried < COUNT; tried++) {
      try (var socket =
          new ServerSocket(candidates.getAsInt(), 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException _) {
        // The port is in use; try the next one.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException(
        "no port from %d to %d is free".formatted(FIRST, FIRST_EPHEMERAL - 1));
  }
}
