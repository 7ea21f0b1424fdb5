package io.sampo.runtime.keyless;

import io.sampo.runtime.IpNetwork;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A value of {@code service.keyless_clients}. Every scope includes this machine.
 *
 * @param networks further networks that the operator has listed
 */
public record ClientScope(Reach reach, List<IpNetwork> networks) {
  public static final ClientScope LOOPBACK = new ClientScope(Reach.LOOPBACK, List.of());
  public static final ClientScope PRIVATE = new ClientScope(Reach.PRIVATE, List.of());
  public static final ClientScope ANY = new ClientScope(Reach.ANY, List.of());

  /** The ranges of RFC 1918, RFC 6598 and RFC 4193, and the link-local ones. */
  private static final List<IpNetwork> PRIVATE_NETWORKS =
      Stream.of(
              "10.0.0.0/8",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "100.64.0.0/10",
              "fc00::/7",
              "169.254.0.0/16",
              "fe80::/10")
          .map(text -> IpNetwork.parse(text).orElseThrow())
          .toList();

  /** The words of the setting, from the narrowest to the widest. */
  public enum Reach {
    LOOPBACK,
    PRIVATE,
    ANY
  }

  /**
   * Parses a list of words, addresses and networks.
   *
   * @throws IllegalArgumentException with the first item that is none of these
   */
  public static ClientScope parse(List<String> items) {
    var reach = Reach.LOOPBACK;
    var networks = new ArrayList<IpNetwork>();
    for (var item : items) {
      switch (item.toLowerCase(Locale.ROOT)) {
        case "loopback" -> {}
        case "private" -> reach = reach == Reach.ANY ? reach : Reach.PRIVATE;
        case "any" -> reach = Reach.ANY;
        default ->
            networks.add(
                IpNetwork.parse(item).orElseThrow(() -> new IllegalArgumentException(item)));
      }
    }
    return new ClientScope(reach, List.copyOf(networks));
  }

  /** Returns true if the address is in this scope on every machine. */
  boolean includes(InetAddress client) {
    return reach == Reach.ANY
        || client.isLoopbackAddress()
        || (reach == Reach.PRIVATE && anyContains(PRIVATE_NETWORKS, client))
        || anyContains(networks, client);
  }

  /** Returns true if the address is in this scope on a machine with these interface addresses. */
  boolean includes(InetAddress client, List<IpNetwork> interfaces) {
    return reach == Reach.LOOPBACK
        ? interfaces.stream().anyMatch(own -> own.base().equals(client))
        : anyContains(interfaces, client);
  }

  private static boolean anyContains(List<IpNetwork> networks, InetAddress client) {
    return networks.stream().anyMatch(network -> network.contains(client));
  }

  /** Names the clients, for the log. */
  public String describe() {
    var names = new ArrayList<String>();
    names.add(
        switch (reach) {
          case LOOPBACK -> "this machine";
          case PRIVATE -> "this machine, its subnets, private addresses";
          case ANY -> "ANY ADDRESS";
        });
    networks.forEach(network -> names.add(network.toString()));
    return String.join(", ", names);
  }
}
