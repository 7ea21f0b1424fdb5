package io.sampo.node.config;

import io.sampo.node.tls.MutualTlsEngineFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Supplies TLS engines to Pekko remoting, configured by {@link PekkoConfig}. Pekko's own provider
 * requires RSA keys and a subject name common to all peers.
 */
public final class PeerTlsEngineProvider implements SSLEngineProvider {
  static final String PATH = "sampo.peer-tls";

  private final MutualTlsEngineFactory tls;

  /** Loads the certificates named in the system's configuration. Called reflectively by Pekko. */
  public PeerTlsEngineProvider(ActorSystem system) throws IOException, GeneralSecurityException {
    var config = system.settings().config().getConfig(PATH);
    tls =
        new MutualTlsEngineFactory(
            new MutualTlsEngineFactory.Files(
                Path.of(config.getString("certificate")),
                Path.of(config.getString("key")),
                Path.of(config.getString("authority"))),
            config.hasPath("reload") ? Optional.of(config.getDuration("reload")) : Optional.empty(),
            System::nanoTime);
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return tls.accepting(hostname, port);
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return tls.connecting(hostname, port);
  }

  /** Performs no further checks; the TLS handshake has verified the certificate. */
  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
