package io.sampo.node.startup;

import io.sampo.cluster.api.access.WebPagePolicy;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.network.TlsFiles;
import io.sampo.runtime.IpNetwork;
import io.sampo.runtime.keyless.ClientScope;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/** The first lines of the log: where the data and the dashboard are, and who may connect. */
public final class StartSummary {
  private StartSummary() {}

  public static List<String> lines(NodeSettings settings, ClientScope keyless) {
    var snapshots =
        settings.bucket().isPresent()
            ? "a bucket"
            : settings.config().path(StorageKeys.SNAPSHOTS_PATH);
    return List.of(
        "Data: %s; snapshots and backups: %s".formatted(settings.storagePath(), snapshots),
        "Dashboard: " + dashboard(settings),
        "Who may connect: " + clients(settings, keyless));
  }

  private static String dashboard(NodeSettings settings) {
    int port = settings.get(ServiceKeys.HTTP_PORT);
    if (!settings.get(ServiceKeys.ENABLE_STATIC_CONTENT)) {
      return "off";
    }
    if (port == 0) {
      return "/dashboard on the REST port, which is not chosen yet";
    }
    boolean isWildcard =
        IpNetwork.parseAddress(settings.get(ServiceKeys.HOST))
            .filter(InetAddress::isAnyLocalAddress)
            .isPresent();
    return "%s://%s:%d/dashboard"
        .formatted(
            settings.clientTls().isPresent() ? "https" : "http",
            isWildcard ? "localhost" : settings.urlHost(),
            port);
  }

  /** Describes who may join through unprotected peer ports, since a peer can read all data. */
  private static String describeOpenPeerPorts(NodeSettings settings, ClientScope keyless) {
    boolean areOpen =
        settings.get(ClusterKeys.ENABLED)
            && !WebPagePolicy.isLoopback(settings.peerHost())
            && settings.peerKeys().isEmpty()
            && settings.peerTls().isEmpty();
    return areOpen ? ". Who may join as a peer: " + keyless.describe() : "";
  }

  private static String clients(NodeSettings settings, ClientScope keyless) {
    var credentials = new ArrayList<String>();
    if (settings.clientKeys().areRequired()) {
      credentials.add("an API key");
    }
    if (settings.clientTls().flatMap(TlsFiles::authority).isPresent()) {
      credentials.add("a client certificate");
    }
    var needs =
        credentials.isEmpty() ? "without a key" : "with " + String.join(" and ", credentials);
    if (WebPagePolicy.isLoopback(settings.get(ServiceKeys.HOST))) {
      return "this machine, " + needs + describeOpenPeerPorts(settings, keyless);
    }
    if (settings.clientKeys().areRequired() || settings.trustsCertificates()) {
      return "any address, " + needs;
    }
    return "%s%s, %s. To change that, set service.api_key or service.keyless_clients"
        .formatted(
            keyless.describe(), settings.get(ClusterKeys.ENABLED) ? ", the peers" : "", needs);
  }
}
