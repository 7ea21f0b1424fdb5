package io.sampo.node.startup;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.node.config.NodeSettings;
import io.sampo.runtime.settings.ConfigKey;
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
public final class PortAvailabilityCheck {
  private PortAvailabilityCheck() {}

  /** Binds all ports at the same time, then releases them. */
  public static void check(NodeSettings settings) throws StartFailure {
    var listening = new ArrayDeque<ServerSocket>();
    try {
      for (var port : of(settings).entrySet()) {
        var host = isForPeers(port.getKey()) ? settings.peerHost() : settings.get(ServiceKeys.HOST);
        listening.add(listen(host, port.getKey(), port.getValue()));
      }
    } finally {
      listening.forEach(PortAvailabilityCheck::close);
    }
  }

  private static Map<ConfigKey<?>, Integer> of(NodeSettings settings) {
    var ports = new LinkedHashMap<ConfigKey<?>, Integer>();
    ports.put(ServiceKeys.HTTP_PORT, settings.get(ServiceKeys.HTTP_PORT));
    settings.get(ServiceKeys.GRPC_PORT).ifPresent(port -> ports.put(ServiceKeys.GRPC_PORT, port));
    settings
        .get(ServiceKeys.METRICS_PORT)
        .ifPresent(port -> ports.put(ServiceKeys.METRICS_PORT, port));
    if (settings.get(ClusterKeys.ENABLED)) {
      ports.put(ClusterKeys.P2P_PORT, settings.get(ClusterKeys.P2P_PORT));
      ports.put(ClusterKeys.CONTROL_PORT, settings.get(ClusterKeys.CONTROL_PORT));
    }
    return ports;
  }

  private static ServerSocket listen(String host, ConfigKey<?> key, int port) throws StartFailure {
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
  public static StartFailure taken(ConfigKey<?> key, int port, BindException cause) {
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

  private static boolean isForPeers(ConfigKey<?> key) {
    return key.path().startsWith("cluster.");
  }
}
