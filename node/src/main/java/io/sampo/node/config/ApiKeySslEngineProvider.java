package io.sampo.node.config;

import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.tls.ApiKeyHandshakeSslEngine;
import io.sampo.node.tls.PlaintextSslEngine;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Adds API key authentication to Pekko remoting. It supplies SSL engines that first run the API key
 * handshake, and then continue with TLS or plain TCP.
 */
record ApiKeySslEngineProvider(PeerAuthenticationPolicy auth, Optional<PeerTlsEngineFactory> tls)
    implements SSLEngineProvider {
  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return ApiKeyHandshakeSslEngine.accepting(
        auth,
        tls.map(engines -> engines.accepting(hostname, port)).orElseGet(PlaintextSslEngine::new));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return ApiKeyHandshakeSslEngine.connecting(
        auth,
        tls.map(engines -> engines.connecting(hostname, port)).orElseGet(PlaintextSslEngine::new));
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
