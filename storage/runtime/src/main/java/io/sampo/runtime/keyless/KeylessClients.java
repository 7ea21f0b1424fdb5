package io.sampo.runtime.keyless;

import io.sampo.runtime.IpNetwork;
import io.sampo.runtime.WarningLimiter;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses that a node serves without a credential: those of a {@link ClientScope}, and those
 * of the cluster's members. All ports of a node share one instance. Thread-safe.
 *
 * <p>The machine's interfaces and the members' names can change while the node runs. They are
 * looked up again when a client depends on them; names in the background, so that no caller waits
 * for the name service.
 */
public final class KeylessClients {
  private static final Logger LOG = LoggerFactory.getLogger(KeylessClients.class);

  /** Admits every address. */
  public static final KeylessClients ANY = of(ClientScope.ANY);

  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);

  /** A client that polls is reported once in this time. */
  private static final Duration WARNING_PERIOD = Duration.ofHours(1);

  private final ClientScope scope;
  private final LongSupplier nanoTime;
  private final Executor resolver;
  private final WarningLimiter warnings;

  private volatile Set<String> memberHosts = Set.of();
  private volatile Set<InetAddress> memberAddresses = Set.of();
  private List<IpNetwork> interfaces = List.of();
  private long nextLookupNanos;
  private boolean isResolving;

  KeylessClients(ClientScope scope, LongSupplier nanoTime, Executor resolver) {
    this.scope = scope;
    this.nanoTime = nanoTime;
    this.resolver = resolver;
    this.warnings = new WarningLimiter(LOG, nanoTime, WARNING_PERIOD);
    this.nextLookupNanos = nanoTime.getAsLong();
  }

  public static KeylessClients of(ClientScope scope) {
    return new KeylessClients(scope, System::nanoTime, Thread::startVirtualThread);
  }

  public ClientScope scope() {
    return scope;
  }

  /** Sets the names or addresses of the cluster's members. */
  public void setMembers(Set<String> hosts) {
    if (!hosts.equals(memberHosts)) {
      memberHosts = Set.copyOf(hosts);
      resolveMembers();
    }
  }

  /** Returns true if a member of the cluster has this name. */
  public boolean isMember(String host) {
    return memberHosts.stream().anyMatch(host::equalsIgnoreCase);
  }

  /** Returns why a client is not served and what to do, if it is not. Logs that. */
  public Optional<String> refusal(InetAddress client) {
    if (scope.includes(client)
        || scope.includes(client, lookUp())
        || memberAddresses.contains(client)) {
      return Optional.empty();
    }
    return refuse(
        ("%s may not use this port without an API key. Set service.api_key, or list the address"
                + " in service.keyless_clients, which also takes 'private' and 'any'")
            .formatted(client.getHostAddress()));
  }

  /** Logs the reason for a refusal, and returns it. */
  public Optional<String> refuse(String reason) {
    warnings.warn("Refused a client: " + reason);
    return Optional.of(reason);
  }

  /** Returns the addresses of this machine's interfaces, and renews outdated lookups. */
  private synchronized List<IpNetwork> lookUp() {
    long now = nanoTime.getAsLong();
    if (now - nextLookupNanos >= 0) {
      nextLookupNanos = now + LOOKUP_INTERVAL.toNanos();
      interfaces = readInterfaces();
      resolveMembers();
    }
    return interfaces;
  }

  private synchronized void resolveMembers() {
    if (isResolving || scope.reach() == ClientScope.Reach.ANY) {
      return;
    }
    isResolving = true;
    var hosts = memberHosts;
    resolver.execute(() ->
        onResolved(
            hosts, hosts.stream().flatMap(KeylessClients::resolve).collect(Collectors.toSet())));
  }

  private synchronized void onResolved(Set<String> hosts, Set<InetAddress> addresses) {
    memberAddresses = addresses;
    isResolving = false;
    if (!hosts.equals(memberHosts)) {
      resolveMembers();
    }
  }

  private static Stream<InetAddress> resolve(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException _) {
      return Stream.empty(); // a stopped pod has no address
    }
  }

  private static List<IpNetwork> readInterfaces() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(device -> device.getInterfaceAddresses().stream())
          .filter(own -> own.getNetworkPrefixLength() > 0) // 0 would be every address
          .map(own -> new IpNetwork(own.getAddress(), own.getNetworkPrefixLength()))
          .toList();
    } catch (SocketException e) {
      LOG.debug("Cannot list the network interfaces", e);
      return List.of();
    }
  }
}
