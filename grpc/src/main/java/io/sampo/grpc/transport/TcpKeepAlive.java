package io.sampo.grpc.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.StandardSocketOptions;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.io.Inet;

/**
 * Enables TCP keepalive on accepted connections. Without it, the idle connections of a client that
 * lost its network would stay open forever.
 */
final class TcpKeepAlive extends Inet.AbstractSocketOption {
  /** Idle time before the first probe. The Linux default is two hours. */
  private static final int IDLE_SECONDS = 60;

  private static final int PROBE_INTERVAL_SECONDS = 10;

  /** The number of unanswered probes after which the connection is closed. */
  private static final int MAX_PROBES = 6;

  @Override
  public void afterConnect(Socket socket) {
    try {
      socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_INTERVAL_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, MAX_PROBES);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
