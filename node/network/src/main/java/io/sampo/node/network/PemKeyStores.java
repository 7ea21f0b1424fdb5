package io.sampo.node.network;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Collection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Loads PEM files into the in-memory key stores that an {@code SSLContext} needs. */
final class PemKeyStores {
  private static final char[] PASSWORD = new char[0];

  private PemKeyStores() {}

  /** Returns key managers that present the certificate chain. */
  static KeyManager[] keyManagers(Path certificate, Path keyFile)
      throws IOException, GeneralSecurityException {
    var chain = PemFileReader.certificates(certificate);
    var key = PemFileReader.key(keyFile);
    if (!PemFileReader.arePair(key, chain.getFirst().getPublicKey())) {
      // The key and the certificate can mismatch briefly while they are being rotated.
      throw new GeneralSecurityException(keyFile + " is not the key of " + certificate);
    }
    var store = empty();
    store.setKeyEntry("own", key, PASSWORD, chain.toArray(X509Certificate[]::new));
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, PASSWORD);
    return factory.getKeyManagers();
  }

  /** Returns a context that presents these keys, and accepts only these CAs. */
  static SSLContext context(KeyManager[] keys, Collection<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    var store = empty();
    for (var certificate : authorities) {
      store.setCertificateEntry("authority-" + store.size(), certificate);
    }
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(keys, factory.getTrustManagers(), null);
    return context;
  }

  private static KeyStore empty() throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
