package io.sampo.runtime;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;

/**
 * Gives a configured host its usual meaning on the JDK's sockets: {@code 0.0.0.0} is every IPv4
 * address, and {@code ::} is every address, also on a machine without IPv6.
 *
 * <p>The JDK opens dual-stack sockets, on which it turns {@code 0.0.0.0} into {@code ::}. Some
 * libraries offer no choice of the family, so such a socket binds {@code ::ffff:0.0.0.0} instead,
 * which accepts only IPv4.
 */
public final class ListenAddress {
  private static final byte[] MAPPED_IPV4_WILDCARD = {
    0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 0, 0, 0, 0
  };

  private static final boolean IS_DUAL_STACK = isDualStack();

  private ListenAddress() {}

  /** Returns the address to bind. Looks up a host name. */
  public static InetSocketAddress of(String host, int port) {
    return of(new InetSocketAddress(host, port));
  }

  /** Returns the address to bind in place of a configured one. */
  public static InetSocketAddress of(InetSocketAddress configured) {
    if (configured.isUnresolved() || !configured.getAddress().isAnyLocalAddress()) {
      return configured;
    }
    return configured.getAddress() instanceof Inet4Address && IS_DUAL_STACK
        ? new InetSocketAddress(mappedIpv4Wildcard(), configured.getPort())
        : new InetSocketAddress(configured.getPort());
  }

  private static InetAddress mappedIpv4Wildcard() {
    try {
      return Inet6Address.getByAddress(null, MAPPED_IPV4_WILDCARD, 0);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("the address has 16 bytes", e);
    }
  }

  private static boolean isDualStack() {
    try (var _ = ServerSocketChannel.open(StandardProtocolFamily.INET6)) {
      return true;
    } catch (UnsupportedOperationException | IOException _) {
      return false;
    }
  }
}
