package io.sampo.node.network;

import io.sampo.runtime.CertificateTerm;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The PEM files of a port with TLS.
 *
 * @param certificate the certificate chain to present
 * @param key its private key
 * @param authority one or more CA certificates; empty if clients present no certificate
 * @param reload interval after which a new connection reads the files again; empty for never
 */
public record TlsFiles(
    Path certificate, Path key, Optional<Path> authority, Optional<Duration> reload)
    implements ReloadingSslContext.Loader {
  @Override
  public String describe() {
    return certificate + " and its key";
  }

  /**
   * Lists the chain and one CA: the newest that has issued the chain, or else the newest of all. A
   * bundle may keep expired CAs that nothing depends on.
   */
  @Override
  public List<CertificateTerm> certificates() throws IOException, GeneralSecurityException {
    var chain = PemFileReader.certificates(certificate);
    var terms = new ArrayList<CertificateTerm>();
    chain.forEach(one -> terms.add(term(one, certificate)));
    if (authority.isPresent()) {
      var issuer = chain.getLast().getIssuerX500Principal();
      PemFileReader.certificates(authority.get()).stream()
          .max(
              Comparator.comparing(
                      (X509Certificate one) -> one.getSubjectX500Principal().equals(issuer))
                  .thenComparing(X509Certificate::getNotAfter))
          .ifPresent(one -> terms.add(term(one, authority.get())));
    }
    return List.copyOf(terms);
  }

  private static CertificateTerm term(X509Certificate certificate, Path file) {
    return new CertificateTerm(
        "%s in %s".formatted(certificate.getSubjectX500Principal().getName(), file),
        certificate.getNotAfter().toInstant());
  }

  @Override
  public SSLContext load() throws IOException, GeneralSecurityException {
    return PemKeyStores.context(
        PemKeyStores.keyManagers(certificate, key),
        authority.isPresent() ? PemFileReader.certificates(authority.get()) : List.of());
  }
}
