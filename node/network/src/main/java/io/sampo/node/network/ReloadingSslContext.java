package io.sampo.node.network;

import io.sampo.runtime.CertificateTerm;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An {@code SSLContext} that is periodically reloaded from PEM files. Thread-safe. */
public final class ReloadingSslContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);

  private final Loader loader;
  private final Optional<Duration> reload;
  private final LongSupplier nanoTime;
  private SSLContext context;
  private SSLSocketFactory socketFactory;
  private List<CertificateTerm> certificates;
  private long readNanos;

  /** Builds a context from the current files. */
  public interface Loader {
    SSLContext load() throws IOException, GeneralSecurityException;

    /** Returns when the certificates in the current files expire. */
    default List<CertificateTerm> certificates() throws IOException, GeneralSecurityException {
      return List.of();
    }

    default String describe() {
      return "the TLS files";
    }
  }

  /**
   * Loads the files.
   *
   * @param reload interval after which a new connection reloads them; empty for never. If reloading
   *     fails, the old ones stay in use.
   */
  public ReloadingSslContext(Loader loader, Optional<Duration> reload, LongSupplier nanoTime)
      throws IOException, GeneralSecurityException {
    this.loader = loader;
    this.reload = reload;
    this.nanoTime = nanoTime;
    this.certificates = loader.certificates();
    this.context = loader.load();
    this.socketFactory = context.getSocketFactory();
    this.readNanos = nanoTime.getAsLong();
  }

  /** Returns the context for a new connection, reloading it if that is due. */
  public synchronized SSLContext get() {
    long now = nanoTime.getAsLong();
    if (reload.isPresent() && now - readNanos >= reload.get().toNanos()) {
      readNanos = now;
      try {
        var terms = loader.certificates();
        context = loader.load();
        certificates = terms;
        socketFactory = context.getSocketFactory();
        LOG.debug("Reloaded {}", loader.describe());
      } catch (IOException | GeneralSecurityException e) {
        LOG.warn(
            "Cannot reload {}; keeping the previous ones: {}", loader.describe(), e.toString());
      }
    }
    return context;
  }

  /** Returns when the certificates of a new connection expire, reloading them if that is due. */
  public synchronized List<CertificateTerm> certificates() {
    get();
    return certificates;
  }

  /** Returns the same factory until a reload, because the JDK pools connections per factory. */
  synchronized SSLSocketFactory socketFactory() {
    get();
    return socketFactory;
  }
}
