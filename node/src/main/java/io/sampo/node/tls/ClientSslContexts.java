package io.sampo.node.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Creates TLS contexts for clients of the API from PEM files. */
public final class ClientSslContexts {
  private ClientSslContexts() {}

  /** A client's certificate chain and its private key. */
  public record Identity(Path certificate, Path key) {}

  /**
   * Reads the files.
   *
   * @param authority the only CAs to trust; empty for the JDK's trust store
   * @param identity presented if the server asks for a client certificate
   */
  public static SSLContext create(Optional<Path> authority, Optional<Identity> identity)
      throws IOException, GeneralSecurityException {
    var context = SSLContext.getInstance("TLS");
    context.init(
        identity.isEmpty()
            ? null
            : PemKeyStores.keyManagers(identity.get().certificate(), identity.get().key()),
        authority.isEmpty() ? null : PemKeyStores.trustManagers(authority),
        null);
    return context;
  }
}
