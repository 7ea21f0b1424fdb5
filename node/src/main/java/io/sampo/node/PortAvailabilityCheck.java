package io.sampo.node;

import io.sampo.node.config.NodeSettings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks that all of this node's ports are free before it joins a cluster. A peer that joined and
 * then exited because of a port conflict would leave the cluster with an unreachable voter.
 */
final class PortAvailabilityCheck {
  private PortAvailabilityCheck() {}

  /** Binds all ports at the same time, then releases them. */
  static void check(NodeSettings settings) throws StartFailure {
    var listening = new ArrayDeque<ServerSocket>();
    try {
      for (var port : of(settings).entrySet()) {
        var host =
            isForPeers(port.getKey()) ? settings.cluster().host() : settings.service().host();
        listening.add(listen(host, port.getKey(), port.getValue()));
      }
    } finally {
      listening.forEach(PortAvailabilityCheck::close);
    }
  }

  private static Map<String, Integer> of(NodeSettings settings) {
    var ports = new LinkedHashMap<String, Integer>();
    var service = settings.service();
    ports.put("service.http_port", service.httpPort());
    service.grpcPort().ifPresent(port -> ports.put("service.grpc_port", port));
    service.metricsPort().ifPresent(port -> ports.put("service.metrics_port", port));
    if (settings.cluster().enabled()) {
      ports.put("cluster.p2p.port", settings.cluster().port());
      ports.put("cluster.p2p.control_port", settings.cluster().controlPort());
    }
    return ports;
  }

  private static ServerSocket listen(String host, String key, int port) throws StartFailure {
    try {
      var socket = new ServerSocket();
      try {
        socket.setReuseAddress(
            true); // as the servers do, because a connection of the last run may be in TIME_WAIT
        socket.bind(new InetSocketAddress(host, port));
      } catch (BindException e) {
        close(socket);
        throw taken(key, port, e);
      } catch (IOException _) {
        // Not a port conflict. The server reports the error when it binds.
      }
      return socket;
    } catch (IOException e) {
      throw new StartFailure("no socket can be opened: " + e.getMessage(), e);
    }
  }

  /** Returns the startup error for a port that is in use. */
  static StartFailure taken(String key, int port, BindException cause) {
    var reason =
        "%s %d cannot be listened on (%s): another process may use it"
            .formatted(key, port, cause.getMessage());
    return isForPeers(key)
        ? StartFailure.consensus(reason, cause)
        : new StartFailure(reason, cause);
  }

  private static void close(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // Ignore the error: the socket was opened only to test the port.
    }
  }

  private static boolean isForPeers(String key) {
    return key.startsWith("cluster.");
  }
}
