package io.sampo.junit;

import io.sampo.junit.process.ServerProcess;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free TCP ports that stay free while their server starts or is down. They lie below the ephemeral
 * range, from which the operating system serves other sockets. A UDP socket of the same number,
 * which Sampo does not use, keeps the extension in other JVMs from choosing them.
 */
final class PortReservations implements AutoCloseable {
  private static final int FIRST = 10_000;
  private static final int FIRST_EPHEMERAL = 32_768;
  private static final int ATTEMPTS = 1_000;

  private final List<DatagramSocket> held = new ArrayList<>();

  /** Reserves a port until {@link #close}. */
  int next() {
    for (int attempt = 1; ; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, FIRST_EPHEMERAL);
      try {
        var host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        held.add(new DatagramSocket(port, host));
        new ServerSocket(port, 1, host).close();
        return port;
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw new IllegalStateException("Found no free port on " + ServerProcess.HOST, e);
        }
      }
    }
  }

  @Override
  public void close() {
    held.forEach(DatagramSocket::close);
  }
}
