package io.sampo.node.tls;

import io.sampo.node.network.ReloadingSslContext;
import io.sampo.runtime.CertificateTerm;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** Creates TLS engines for client connections. Thread-safe. */
public final class ApiTlsEngineFactory implements Supplier<SSLEngine> {
  static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final ReloadingSslContext context;
  private final boolean verifiesClients;

  /**
   * Loads the PEM files.
   *
   * @param certificate the certificate chain to present
   * @param clients the CA for client certificates; empty if none are required
   * @param reload interval after which a new connection reloads the files; empty for never. If
   *     reloading fails, the old ones stay in use.
   */
  public ApiTlsEngineFactory(
      Path certificate,
      Path key,
      Optional<Path> clients,
      Optional<Duration> reload,
      LongSupplier nanoTime)
      throws IOException, GeneralSecurityException {
    context =
        new ReloadingSslContext(
            new ReloadingSslContext.Files(certificate, key, clients), reload, nanoTime);
    verifiesClients = clients.isPresent();
  }

  /** Returns when the certificates of new connections expire. May read their files. */
  public List<CertificateTerm> certificates() {
    return context.certificates();
  }

  /** Returns an engine for one connection. */
  @Override
  public SSLEngine get() {
    var engine = context.get().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(verifiesClients);
    engine.setEnabledProtocols(PROTOCOLS.clone());
    return engine;
  }
}
