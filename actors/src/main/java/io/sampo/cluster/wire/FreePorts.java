package io.sampo.cluster.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ports for servers whose address has to be known before they listen: those of rehearsals and
 * tests.
 *
 * <p>A port that the system chose is no good for that. Until the server listens, and between two of
 * its starts, the system may give it to any connection or to any other listener on port 0.
 */
public final class FreePorts {
  private static final int FIRST = 10_000;

  /** The first port that Linux chooses by default; other systems begin above it. */
  private static final int FIRST_EPHEMERAL = 32_768;

  private static final int COUNT = FIRST_EPHEMERAL - FIRST;

  /** Processes that start together have near ids; this prime has them begin far apart. */
  private static final int SPREAD = 7_919;

  /** Ports are given in turn, so that none is given twice before all were. */
  private static final AtomicLong TURN = new AtomicLong(ProcessHandle.current().pid() * SPREAD);

  private FreePorts() {}

  /** A port of the loopback address that nobody listens on, and that the system never chooses. */
  public static int next() {
    for (int tried = 0; tried < COUNT; tried++) {
      int port = FIRST + Math.floorMod(TURN.getAndIncrement(), COUNT);
      try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException _) {
        // Taken: the next one.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException(
        "no port from %d to %d is free".formatted(FIRST, FIRST_EPHEMERAL - 1));
  }
}
