package io.sampo.node.network;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The CAs that the JDK and the operating system trust. A bundled JDK does not know those that an
 * administrator has added to the system.
 *
 * @param locations PEM files and folders of them, which need not exist
 */
public record SystemAuthorities(List<String> locations) {
  /** The bundles of Debian, Red Hat, SUSE, and Alpine or macOS. */
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  /** Uses OpenSSL's variables if one is set, and otherwise the usual bundles. */
  public static SystemAuthorities of(Map<String, String> environment) {
    var named =
        Stream.concat(
                Stream.of(environment.getOrDefault("SSL_CERT_FILE", "")),
                Stream.of(environment.getOrDefault("SSL_CERT_DIR", "").split(":")))
            .filter(location -> !location.isEmpty())
            .toList();
    return new SystemAuthorities(named.isEmpty() ? BUNDLES : named);
  }

  /** Reads the certificates. A trust store that was chosen for the JVM replaces the system's. */
  Set<X509Certificate> read() throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init((KeyStore) null);
    var certificates =
        new HashSet<>(
            List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
    if (System.getProperty("javax.net.ssl.trustStore") == null) {
      locations.stream()
          .map(File::new)
          .flatMap(
              file -> Stream.of(Objects.requireNonNullElse(file.listFiles(), new File[] {file})))
          .filter(File::isFile)
          .forEach(file -> certificates.addAll(readIfValid(file.toPath())));
    }
    return certificates;
  }

  private static List<X509Certificate> readIfValid(Path file) {
    try {
      return PemFileReader.certificates(file);
    } catch (IOException | CertificateException _) {
      // These folders also hold revocation lists and other files.
      return List.of();
    }
  }
}
