package io.sampo.node.network;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Creates TLS contexts for clients of the API from PEM files. */
public final class ClientSslContexts {
  private ClientSslContexts() {}

  /** A client's certificate chain and its private key. */
  public record Identity(Path certificate, Path key) {}

  /**
   * Reads the files.
   *
   * @param authority the only CAs to trust; empty for those of the system
   * @param identity presented if the server asks for a client certificate
   */
  public static SSLContext create(Optional<Path> authority, Optional<Identity> identity)
      throws IOException, GeneralSecurityException {
    return create(authority, SystemAuthorities.of(System.getenv()), identity);
  }

  /** Reads the files, and trusts {@code system} if there is no {@code authority}. */
  public static SSLContext create(
      Optional<Path> authority, SystemAuthorities system, Optional<Identity> identity)
      throws IOException, GeneralSecurityException {
    return create(
        authority.isPresent() ? PemFileReader.certificates(authority.get()) : system.read(),
        identity);
  }

  static SSLContext create(Collection<X509Certificate> trusted, Optional<Identity> identity)
      throws IOException, GeneralSecurityException {
    return PemKeyStores.context(
        identity.isEmpty()
            ? readJvmKeyStore()
            : PemKeyStores.keyManagers(identity.get().certificate(), identity.get().key()),
        trusted);
  }

  /**
   * Reads the key store in the JVM's options, which the JDK applies only to its default context.
   */
  private static KeyManager[] readJvmKeyStore() throws IOException, GeneralSecurityException {
    var file = new File(System.getProperty("javax.net.ssl.keyStore", ""));
    if (!file.isFile()) {
      return new KeyManager[0];
    }
    var password = System.getProperty("javax.net.ssl.keyStorePassword", "").toCharArray();
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(KeyStore.getInstance(file, password), password);
    return factory.getKeyManagers();
  }
}
