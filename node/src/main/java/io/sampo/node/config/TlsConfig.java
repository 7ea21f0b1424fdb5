package io.sampo.node.config;

import io.sampo.node.config.ClusterSettings.Tls;
import io.sampo.node.network.ClientSslContexts;
import io.sampo.node.network.OutboundTls;
import io.sampo.node.network.PemFileReader;
import io.sampo.node.network.SystemAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and validates the PEM files of the {@code tls} section. */
final class TlsConfig {
  private static final List<String> OWN = List.of("tls.cert", "tls.key");
  private static final List<String> ALL = List.of("tls.cert", "tls.key", "tls.ca_cert");

  private TlsConfig() {}

  /**
   * Validates the TLS settings and returns the errors. Problems with several PEM files are combined
   * into one message.
   */
  static List<ConfigError> faults(MergedConfig from, Path workingFolder) {
    var faults = new ArrayList<ConfigError>();
    if (areForPeers(from)) {
      fault(from, workingFolder, ALL)
          .ifPresent(
              why ->
                  faults.add(
                      new ConfigError(
                          "cluster.p2p.enable_tls needs a certificate, its key and an authority,"
                              + " but "
                              + why)));
    }
    boolean verifies = from.flag("service.verify_https_client_certificate");
    if (from.flag("service.enable_tls")) {
      fault(from, workingFolder, verifies ? ALL : OWN)
          .ifPresent(
              why ->
                  faults.add(
                      new ConfigError(
                          "service.enable_tls needs a certificate and its key"
                              + (verifies ? ", and an authority for clients" : "")
                              + ", but "
                              + why)));
    } else if (verifies) {
      faults.add(
          new ConfigError(
              "service.verify_https_client_certificate needs service.enable_tls to be true"));
    }
    return faults;
  }

  private static Optional<String> fault(MergedConfig from, Path workingFolder, List<String> keys) {
    var faults = new ArrayList<String>();
    for (var key : keys) {
      var path = from.optionalText(key);
      if (path.isEmpty()) {
        faults.add(key + " is not given");
      } else if (!isReadable(workingFolder.resolve(path.get()))) {
        faults.add(key + " \"" + path.get() + "\" is no readable file");
      } else {
        content(key, workingFolder.resolve(path.get()))
            .ifPresent(fault -> faults.add(key + " \"" + path.get() + "\" " + fault));
      }
    }
    if (faults.isEmpty() && !keyMatchesCertificate(from, workingFolder)) {
      faults.add(
          "tls.key \"%s\" is not the key of tls.cert \"%s\""
              .formatted(from.text("tls.key"), from.text("tls.cert")));
    }
    return faults.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", faults));
  }

  /** Returns the TLS files for peer connections, if TLS is enabled for them. */
  static Optional<Tls> ofPeers(MergedConfig from, Path workingFolder) {
    return areForPeers(from)
        ? Optional.of(
            new Tls(
                file(from, workingFolder, "tls.cert"),
                file(from, workingFolder, "tls.key"),
                file(from, workingFolder, "tls.ca_cert"),
                reload(from)))
        : Optional.empty();
  }

  /** Returns the TLS files for client connections, if TLS is enabled for them. */
  static Optional<ServiceSettings.Tls> ofClients(MergedConfig from, Path workingFolder) {
    return from.flag("service.enable_tls")
        ? Optional.of(
            new ServiceSettings.Tls(
                file(from, workingFolder, "tls.cert"),
                file(from, workingFolder, "tls.key"),
                from.flag("service.verify_https_client_certificate")
                    ? Optional.of(file(from, workingFolder, "tls.ca_cert"))
                    : Optional.empty(),
                reload(from)))
        : Optional.empty();
  }

  /**
   * Returns the TLS files for snapshot URLs and S3. As in Qdrant, a node that requires client
   * certificates presents its own.
   */
  static OutboundTls.Settings ofOutbound(
      MergedConfig from, Path workingFolder, Map<String, String> environment) {
    return new OutboundTls.Settings(
        SystemAuthorities.of(environment),
        from.optionalText("tls.ca_cert").map(_ -> file(from, workingFolder, "tls.ca_cert")),
        ofClients(from, workingFolder)
            .filter(tls -> tls.clients().isPresent())
            .map(tls -> new ClientSslContexts.Identity(tls.certificate(), tls.key())),
        reload(from));
  }

  private static Path file(MergedConfig from, Path workingFolder, String key) {
    return workingFolder.resolve(from.text(key)).normalize();
  }

  private static Optional<Duration> reload(MergedConfig from) {
    return Optional.ofNullable(from.wholeOrNull("tls.cert_ttl")).map(Duration::ofSeconds);
  }

  private static boolean areForPeers(MergedConfig from) {
    return from.flag("cluster.enabled") && from.flag("cluster.p2p.enable_tls");
  }

  private static Optional<String> content(String key, Path file) {
    boolean isKey = key.equals("tls.key");
    try {
      if (isKey) {
        PemFileReader.key(file);
      } else {
        PemFileReader.certificates(file);
      }
      return Optional.empty();
    } catch (IOException | GeneralSecurityException e) {
      return Optional.of(
          isKey ? "is no RSA or EC key in PEM without a password" : "holds no certificate in PEM");
    }
  }

  private static boolean keyMatchesCertificate(MergedConfig from, Path workingFolder) {
    try {
      return PemFileReader.arePair(
          PemFileReader.key(workingFolder.resolve(from.text("tls.key"))),
          PemFileReader.certificates(workingFolder.resolve(from.text("tls.cert")))
              .getFirst()
              .getPublicKey());
    } catch (IOException | GeneralSecurityException e) {
      return false;
    }
  }

  private static boolean isReadable(Path file) {
    return Files.isRegularFile(file) && Files.isReadable(file);
  }
}
