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
 * The ports that this node is to listen on. A peer that joined a cluster and ended for a port would
 * leave that cluster with a voter that never answers, so they are looked at before.
 */
final class OwnPorts {
  private OwnPorts() {}

  /** Listens on all of them at once for a moment. */
  static void check(NodeSettings settings) throws StartFailure {
    var listening = new ArrayDeque<ServerSocket>();
    try {
      for (var port : of(settings).entrySet()) {
        var host =
            isForPeers(port.getKey()) ? settings.cluster().host() : settings.service().host();
        listening.add(listen(host, port.getKey(), port.getValue()));
      }
    } finally {
      listening.forEach(OwnPorts::close);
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
            true); // as the servers do: a connection of the last start may linger
        socket.bind(new InetSocketAddress(host, port));
      } catch (BindException e) {
        close(socket);
        throw taken(key, port, e);
      } catch (IOException _) {
        // Not about the port: the server itself tells what is wrong.
      }
      return socket;
    } catch (IOException e) {
      throw new StartFailure("no socket can be opened: " + e.getMessage(), e);
    }
  }

  /** What an operator is told of a port that cannot be had. */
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
      // It was only looked at.
    }
  }

  private static boolean isForPeers(String key) {
    return key.startsWith("cluster.");
  }
}
