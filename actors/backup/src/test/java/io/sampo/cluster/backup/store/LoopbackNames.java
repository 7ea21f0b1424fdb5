package io.sampo.cluster.backup.store;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/** Resolves one name with an underscore to this machine. Registered in META-INF/services. */
public final class LoopbackNames extends InetAddressResolverProvider {
  public static final String WITH_UNDERSCORE = "node_1.test";

  @Override
  public InetAddressResolver get(Configuration configuration) {
    var system = configuration.builtinResolver();
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        return host.equals(WITH_UNDERSCORE)
            ? Stream.of(InetAddress.getLoopbackAddress())
            : system.lookupByName(host, policy);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return system.lookupByAddress(address);
      }
    };
  }

  @Override
  public String name() {
    return "loopback names for tests";
  }
}
