package io.sampo.cluster.backup.store;

import io.sampo.runtime.IpNetwork;
import io.sampo.storage.model.RejectedException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a snapshot's URL from leading to services that trust this machine, and that the client
 * cannot reach itself.
 *
 * @param restPort the node's own port, from which every client may restore
 */
public record DownloadGuard(InetAddress client, int restPort) {
  /** The link-local ranges, also through NAT64, and the clouds' metadata services outside them. */
  private static final List<IpNetwork> METADATA =
      Stream.of(
              "169.254.0.0/16",
              "fe80::/10",
              "64:ff9b::169.254.0.0/112",
              "fd00:ec2::/32",
              "fd20:ce::254",
              "100.100.100.200")
          .map(text -> IpNetwork.parse(text).orElseThrow())
          .toList();

  /** Throws if the client may not have this node connect to the target. */
  void check(InetSocketAddress target) {
    if (target.isUnresolved()) {
      return; // only a proxy can reach it
    }
    // A name server's answer may keep an IPv4 address in its mapped form, which parsing undoes.
    var address =
        InetAddress.ofLiteral(target.getAddress().getHostAddress().replaceFirst("%.*", ""));
    if (METADATA.stream().anyMatch(network -> network.contains(address))) {
      throw forbidden("a link-local address or a metadata service");
    }
    if ((address.isLoopbackAddress() || address.isAnyLocalAddress())
        && target.getPort() != restPort
        && !isClientLocal()) {
      throw forbidden("a loopback port other than the REST port, for a client on another machine");
    }
  }

  private boolean isClientLocal() {
    try {
      return client.isLoopbackAddress() || NetworkInterface.getByInetAddress(client) != null;
    } catch (SocketException _) {
      return false;
    }
  }

  private static RejectedException forbidden(String target) {
    return RejectedException.forbidden(
        "Snapshots are not fetched from " + target + ". Upload the file instead");
  }
}
