package io.sampo.node.tls;

import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.network.ReloadingSslContext;
import io.sampo.runtime.CertificateTerm;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;

/**
 * Creates TLS engines for mutual TLS between peers. Each side trusts any certificate issued by the
 * configured CA, without checking host names. Thread-safe.
 */
public final class MutualTlsEngineFactory implements PeerTlsEngineFactory {
  private final ReloadingSslContext context;

  /** A peer's PEM files: its certificate chain, its private key and the CA certificates. */
  public record Files(Path certificate, Path key, Path authority) {}

  /**
   * Loads the PEM files.
   *
   * @param reload interval after which a new connection reloads them; empty for never. If reloading
   *     fails, the old ones stay in use.
   */
  public MutualTlsEngineFactory(Files files, Optional<Duration> reload, LongSupplier nanoTime)
      throws IOException, GeneralSecurityException {
    context =
        new ReloadingSslContext(
            new ReloadingSslContext.Files(
                files.certificate(), files.key(), Optional.of(files.authority())),
            reload,
            nanoTime);
  }

  @Override
  public List<CertificateTerm> certificates() {
    return context.certificates();
  }

  @Override
  public SSLEngine accepting(String host, int port) {
    var engine = context.get().createSSLEngine(host, port);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(ApiTlsEngineFactory.PROTOCOLS.clone());
    return engine;
  }

  @Override
  public SSLEngine connecting(String host, int port) {
    var engine = context.get().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(ApiTlsEngineFactory.PROTOCOLS.clone());
    return engine;
  }
}
