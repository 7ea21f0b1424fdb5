package io.sampo.node.startup;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.socket.ReservedPorts;
import io.sampo.node.config.NodeSettings;
import io.sampo.runtime.ListenAddress;
import io.sampo.runtime.settings.ConfigKey;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that all of this node's ports are free before it joins a cluster. A peer that joined and
 * then exited because of a port conflict would leave the cluster with an unreachable voter.
 */
public final class PortAvailabilityCheck {
  private static final Set<?> CLIENTS = Set.of(ServiceKeys.HTTP_PORT, ServiceKeys.GRPC_PORT);

  private PortAvailabilityCheck() {}

  /**
   * Binds all ports at the same time, and releases them. A peer's client ports stay open, so that
   * clients can connect as soon as it is a member. The result closes those that were never served.
   */
  public static Runnable check(NodeSettings settings) throws StartFailure {
    var tested = new ArrayList<Closeable>();
    var kept = new ArrayList<Closeable>();
    try {
      for (var entry : of(settings).entrySet()) {
        var key = entry.getKey();
        int port = entry.getValue();
        var host = host(settings, key);

        boolean staysOpen = settings.get(ClusterKeys.ENABLED) && port != 0 && CLIENTS.contains(key);
        try {
          (staysOpen ? kept : tested).add(ReservedPorts.reserve(ListenAddress.of(host, port)));
        } catch (BindException e) {
          tested.addAll(kept);
          throw taken(key, port, e);
        } catch (IOException _) {
          // Not a port conflict. The server reports the error when it binds.
        }
      }
    } finally {
      tested.forEach(PortAvailabilityCheck::close);
    }
    return () -> kept.forEach(PortAvailabilityCheck::close);
  }

  /** Returns an error for each setting that repeats another's address. Binds nothing. */
  public static List<String> clashes(NodeSettings settings) {
    var errors = new ArrayList<String>();
    var users = new HashMap<Map.Entry<String, Integer>, ConfigKey<?>>();
    of(settings)
        .forEach((key, port) -> {
          var first = users.putIfAbsent(Map.entry(host(settings, key), port), key);
          if (first != null && port != 0) {
            errors.add("%s and %s are both %d".formatted(first, key, port));
          }
        });
    return errors;
  }

  private static String host(NodeSettings settings, ConfigKey<?> key) {
    return isForPeers(key) ? settings.peerHost() : settings.get(ServiceKeys.HOST);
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

  /** Returns the startup error for a port that is in use. */
  public static StartFailure taken(ConfigKey<?> key, int port, BindException cause) {
    var reason =
        "%s %d cannot be listened on (%s): another process may use it"
            .formatted(key, port, cause.getMessage());
    return isForPeers(key)
        ? StartFailure.consensus(reason, cause)
        : new StartFailure(reason, cause);
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // No client was served on it.
    }
  }

  private static boolean isForPeers(ConfigKey<?> key) {
    return key.path().startsWith("cluster.");
  }
}
