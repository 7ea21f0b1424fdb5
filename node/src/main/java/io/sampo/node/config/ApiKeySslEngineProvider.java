package io.sampo.node.config;

import io.sampo.cluster.wire.PeerAuth;
import io.sampo.cluster.wire.PeerTlsEngines;
import io.sampo.node.tls.ApiKeyHandshakeSslEngine;
import io.sampo.node.tls.PlaintextSslEngine;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/** Supplies Pekko remoting with SSL engines that check the API key before TLS or plain TCP. */
record ApiKeySslEngineProvider(PeerAuth auth, Optional<PeerTlsEngines> tls)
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
