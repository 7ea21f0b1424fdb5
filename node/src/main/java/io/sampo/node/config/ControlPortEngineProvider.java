package io.sampo.node.config;

import io.sampo.cluster.wire.ControlPortGuard;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.tls.ControlPortSslEngine;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Supplies the SSL engines of Pekko remoting. Pekko's own provider would require RSA keys and a
 * subject name common to all peers.
 */
record ControlPortEngineProvider(
    ControlPortGuard guard, PeerAuthenticationPolicy auth, Optional<PeerTlsEngineFactory> tls)
    implements SSLEngineProvider {
  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    var engine = tls.map(it -> it.accepting(hostname, port)).orElse(null);
    return ControlPortSslEngine.accepting(guard, auth, engine);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    var host = ControlHostNames.unescape(hostname);
    var engine = tls.map(it -> it.connecting(host, port)).orElse(null);
    return ControlPortSslEngine.connecting(guard.introduce(host, port), auth, engine);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
