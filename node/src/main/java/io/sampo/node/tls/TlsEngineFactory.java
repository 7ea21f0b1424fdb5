package io.sampo.node.tls;

import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.node.network.ReloadingSslContext;
import io.sampo.node.network.TlsFiles;
import io.sampo.runtime.CertificateTerm;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;

/**
 * Creates the TLS engines of one port. Between peers TLS is mutual: each side trusts any
 * certificate issued by the configured CA, without checking host names. Thread-safe.
 */
public final class TlsEngineFactory implements PeerTlsEngineFactory {
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final ReloadingSslContext context;
  private final boolean verifiesClients;

  /** Loads the PEM files. If reloading them fails later, the old ones stay in use. */
  public TlsEngineFactory(TlsFiles files, LongSupplier nanoTime)
      throws IOException, GeneralSecurityException {
    context = new ReloadingSslContext(files, files.reload(), nanoTime);
    verifiesClients = files.authority().isPresent();
  }

  @Override
  public List<CertificateTerm> certificates() {
    return context.certificates();
  }

  /** Returns an engine for a client of the API, which needs a certificate if there is a CA. */
  public SSLEngine acceptingClient() {
    var engine = configure(context.get().createSSLEngine(), false);
    engine.setNeedClientAuth(verifiesClients);
    return engine;
  }

  @Override
  public SSLEngine accepting(String host, int port) {
    var engine = configure(context.get().createSSLEngine(host, port), false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  @Override
  public SSLEngine connecting(String host, int port) {
    return configure(context.get().createSSLEngine(host, port), true);
  }

  private static SSLEngine configure(SSLEngine engine, boolean isClient) {
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(PROTOCOLS.clone());
    return engine;
  }
}
