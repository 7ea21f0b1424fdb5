package io.sampo.node.startup;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.node.config.PeerUri;
import io.sampo.runtime.settings.NodeConfig;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * Detects this peer's own address when {@code --uri} is not given. It connects to the bootstrap
 * peer and uses the local address of that connection.
 */
final class AdvertisedAddressDetector {
  /**
   * The delay between attempts to connect to the bootstrap peer, which may start later than this
   * peer.
   */
  private static final Duration PAUSE = Duration.ofMillis(200);

  private AdvertisedAddressDetector() {}

  /**
   * Connects to the bootstrap peer and returns the local address of that connection. Blocks and
   * retries until the bootstrap timeout.
   */
  static PeerUri towards(PeerUri bootstrap, NodeConfig config) throws StartFailure {
    long deadline = System.nanoTime() + config.get(ClusterKeys.BOOTSTRAP_TIMEOUT).toNanos();
    while (true) {
      try {
        return new PeerUri(
            config.get(ClusterKeys.P2P_TLS),
            host(localAddress(bootstrap, config.get(ClusterKeys.CONNECTION_TIMEOUT))),
            config.get(ClusterKeys.P2P_PORT));
      } catch (IOException e) {
        if (System.nanoTime() + PAUSE.toNanos() > deadline) {
          throw StartFailure.consensus(
              "Failed to add peer to known: bootstrap peer %s cannot be reached: %s"
                  .formatted(bootstrap, e.getMessage()),
              e);
        }
      }
      pause();
    }
  }

  private static InetAddress localAddress(PeerUri peer, Duration timeout) throws IOException {
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(peer.host(), peer.port()), Math.toIntExact(timeout.toMillis()));
      return socket.getLocalAddress();
    }
  }

  private static String host(InetAddress address) {
    var text = address.getHostAddress();
    if (!(address instanceof Inet6Address)) {
      return text;
    }
    int scope = text.indexOf('%');
    return "[" + (scope < 0 ? text : text.substring(0, scope)) + "]";
  }

  private static void pause() throws StartFailure {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StartFailure.consensus("interrupted while looking for the bootstrap peer", e);
    }
  }
}
