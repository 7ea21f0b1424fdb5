package io.sampo.node.network;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS context of a node as a client of other servers, loaded at first use. Thread-safe. */
public final class OutboundTls {
  private static final Logger LOG = LoggerFactory.getLogger(OutboundTls.class);

  /**
   * The certificates to use.
   *
   * @param authority CAs to trust besides the system's
   * @param identity presented if a server asks for a client certificate
   * @param reload interval after which a new connection reloads the files; empty for never
   */
  public record Settings(
      SystemAuthorities system,
      Optional<Path> authority,
      Optional<ClientSslContexts.Identity> identity,
      Optional<Duration> reload) {}

  private final Settings settings;
  private final LongSupplier nanoTime;
  private @Nullable ReloadingSslContext context;

  public OutboundTls(Settings settings, LongSupplier nanoTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
  }

  /** Returns the socket factory for a new request. */
  public synchronized SSLSocketFactory socketFactory() throws IOException {
    if (context == null) {
      try {
        context = new ReloadingSslContext(this::load, settings.reload(), nanoTime);
      } catch (GeneralSecurityException e) {
        throw new IOException("Cannot load the TLS files: " + e.getMessage(), e);
      }
    }
    return context.socketFactory();
  }

  private SSLContext load() throws IOException, GeneralSecurityException {
    var trusted = new HashSet<>(settings.system().read());
    if (settings.authority().isPresent()) {
      try {
        trusted.addAll(PemFileReader.certificates(settings.authority().get()));
      } catch (IOException | CertificateException e) {
        // Qdrant's sample configuration names a file that most installations lack.
        LOG.warn("Ignoring tls.ca_cert for snapshot URLs and buckets: {}", e.toString());
      }
    }
    return ClientSslContexts.create(trusted, settings.identity());
  }
}
