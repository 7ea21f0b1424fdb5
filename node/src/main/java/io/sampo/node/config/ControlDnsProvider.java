package io.sampo.node.config;

import com.typesafe.config.Config;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.io.DnsProvider;
import org.apache.pekko.io.InetAddressDnsResolver;
import org.apache.pekko.io.SimpleDnsCache;
import org.apache.pekko.io.SimpleDnsManager;
import org.apache.pekko.io.dns.DnsProtocol;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Gives Pekko its default resolver, but with the names of {@link ControlHostNames} unescaped. Pekko
 * instantiates both classes by reflection.
 */
@SuppressWarnings("deprecation") // the JDK's own hook for resolvers is ignored with a hosts file
public final class ControlDnsProvider implements DnsProvider {
  @Override
  public Class<? extends Actor> actorClass() {
    return Resolver.class;
  }

  @Override
  public Class<? extends Actor> managerClass() {
    return SimpleDnsManager.class;
  }

  /** The actor that looks names up. */
  public static final class Resolver extends InetAddressDnsResolver {
    public Resolver(SimpleDnsCache cache, Config config) {
      super(cache, config);
    }

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
      super.aroundReceive(
          receive,
          message instanceof DnsProtocol.Resolve request
              ? DnsProtocol.resolve(
                  ControlHostNames.unescape(request.name()), request.requestType())
              : message);
    }
  }
}
