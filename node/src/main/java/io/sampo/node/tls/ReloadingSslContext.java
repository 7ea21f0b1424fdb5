package io.sampo.node.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An {@code SSLContext} that is periodically reloaded from PEM files. Thread-safe. */
final class ReloadingSslContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);

  /** The password of the in-memory key stores. */
  private static final char[] PASSWORD = new char[0];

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
        LOG.debug("{} is read anew", files.certificate());
      } catch (IOException | GeneralSecurityException e) {
        LOG.warn("{} and its key stay as they were: {}", files.certificate(), e.toString());
      }
    }
    return context;
  }

  private static SSLContext read(Files files) throws IOException, GeneralSecurityException {
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own(files), PASSWORD);
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(files.authority().isPresent() ? trusted(files.authority().get()) : empty());
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static KeyStore own(Files files) throws IOException, GeneralSecurityException {
    var chain = PemFileReader.certificates(files.certificate());
    var key = PemFileReader.key(files.key());
    if (!PemFileReader.arePair(key, chain.getFirst().getPublicKey())) {
      throw new GeneralSecurityException(
          // can happen while the two files are being replaced
          files.key() + " is not the key of " + files.certificate());
    }
    var store = empty();
    store.setKeyEntry("own", key, PASSWORD, chain.toArray(X509Certificate[]::new));
    return store;
  }

  private static KeyStore trusted(Path authority) throws IOException, GeneralSecurityException {
    var store = empty();
    int number = 0;
    for (var certificate : PemFileReader.certificates(authority)) {
      store.setCertificateEntry("authority-" + number++, certificate);
    }
    return store;
  }

  private static KeyStore empty() throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
