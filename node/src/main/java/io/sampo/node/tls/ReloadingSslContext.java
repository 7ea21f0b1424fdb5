package io.sampo.node.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An {@code SSLContext} that is periodically reloaded from PEM files. Thread-safe. */
final class ReloadingSslContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);

  private final Files files;
  private final Optional<Duration> reload;
  private final LongSupplier nanoTime;
  private SSLContext context;
  private long readNanos;

  /**
   * The PEM files of a context.
   *
   * @param certificate the certificate chain to present
   * @param key its private key
   * @param authority one or more CA certificates; empty if clients present no certificate
   */
  record Files(Path certificate, Path key, Optional<Path> authority) {}

  /**
   * Loads the files.
   *
   * @param reload interval after which a new connection reloads them; empty for never. If reloading
   *     fails, the old ones stay in use.
   */
  ReloadingSslContext(Files files, Optional<Duration> reload, LongSupplier nanoTime)
      throws IOException, GeneralSecurityException {
    this.files = files;
    this.reload = reload;
    this.nanoTime = nanoTime;
    this.context = read(files);
    this.readNanos = nanoTime.getAsLong();
  }

  /** Returns the context for a new connection, reloading it if that is due. */
  synchronized SSLContext get() {
    long now = nanoTime.getAsLong();
    if (reload.isPresent() && now - readNanos >= reload.get().toNanos()) {
      readNanos = now;
      try {
        context = read(files);
        LOG.debug("Reloaded {}", files.certificate());
      } catch (IOException | GeneralSecurityException e) {
        LOG.warn(
            "Cannot reload {} and its key; keeping the previous ones: {}",
            files.certificate(),
            e.toString());
      }
    }
    return context;
  }

  private static SSLContext read(Files files) throws IOException, GeneralSecurityException {
    var context = SSLContext.getInstance("TLS");
    context.init(
        PemKeyStores.keyManagers(files.certificate(), files.key()),
        PemKeyStores.trustManagers(files.authority()),
        null);
    return context;
  }
}
