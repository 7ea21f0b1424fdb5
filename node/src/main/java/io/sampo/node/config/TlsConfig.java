package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.seconds;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.node.network.ClientSslContexts;
import io.sampo.node.network.OutboundSettings;
import io.sampo.node.network.PemFileReader;
import io.sampo.node.network.ProxyVariables;
import io.sampo.node.network.SystemAuthorities;
import io.sampo.node.network.TlsFiles;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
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
public final class TlsConfig {
  static final KeyGroup KEYS = new KeyGroup();

  public static final ConfigKey<Boolean> CLIENT_TLS =
      KEYS.declare("service.enable_tls", FLAG, false);
  static final ConfigKey<Boolean> VERIFY_CLIENTS =
      KEYS.declare("service.verify_https_client_certificate", FLAG, false);
  private static final ConfigKey<Optional<String>> CERT = KEYS.optional("tls.cert", TEXT);
  private static final ConfigKey<Optional<String>> KEY = KEYS.optional("tls.key", TEXT);
  private static final ConfigKey<Optional<String>> CA_CERT = KEYS.optional("tls.ca_cert", TEXT);
  private static final ConfigKey<Optional<Duration>> CERT_TTL =
      KEYS.optional("tls.cert_ttl", seconds(1, 1L << 32), 3600);

  private static final List<ConfigKey<Optional<String>>> OWN = List.of(CERT, KEY);
  private static final List<ConfigKey<Optional<String>>> ALL = List.of(CERT, KEY, CA_CERT);

  private TlsConfig() {}

  /** Validates the settings. Problems with several PEM files are combined into one error. */
  static void check(MergedConfig from, Path workingFolder) {
    if (areForPeers(from)) {
      var need = ClusterKeys.P2P_TLS + " needs a certificate, its key and an authority";
      fault(from, workingFolder, ALL).ifPresent(reason -> from.reject(need + ", but " + reason));
    }
    boolean verifies = from.get(VERIFY_CLIENTS);
    if (from.get(CLIENT_TLS)) {
      var need =
          CLIENT_TLS
              + " needs a certificate and its key"
              + (verifies ? ", and an authority for clients" : "");
      fault(from, workingFolder, verifies ? ALL : OWN)
          .ifPresent(reason -> from.reject(need + ", but " + reason));
    } else if (verifies) {
      from.reject(VERIFY_CLIENTS + " needs " + CLIENT_TLS + " to be true");
    }
  }

  private static Optional<String> fault(
      MergedConfig from, Path workingFolder, List<ConfigKey<Optional<String>>> keys) {
    var faults = new ArrayList<String>();
    for (var key : keys) {
      var path = from.get(key);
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
          "%s \"%s\" is not the key of %s \"%s\""
              .formatted(KEY, from.orNull(KEY), CERT, from.orNull(CERT)));
    }
    return faults.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", faults));
  }

  /**
   * Returns the TLS files for peer connections, if TLS is enabled for them. A standalone node has
   * them if they are valid, because it may have to ask the peers of its former cluster.
   */
  static Optional<TlsFiles> ofPeers(MergedConfig from, Path workingFolder) {
    return areForPeers(from)
            || (from.get(ClusterKeys.P2P_TLS) && fault(from, workingFolder, ALL).isEmpty())
        ? Optional.of(files(from, workingFolder, true))
        : Optional.empty();
  }

  /** Returns the TLS files for client connections, if TLS is enabled for them. */
  static Optional<TlsFiles> ofClients(MergedConfig from, Path workingFolder) {
    return from.get(CLIENT_TLS)
        ? Optional.of(files(from, workingFolder, from.get(VERIFY_CLIENTS)))
        : Optional.empty();
  }

  /**
   * Returns the proxies and TLS files for snapshot URLs and buckets. As in Qdrant, a node that
   * requires client certificates presents its own.
   */
  static OutboundSettings ofOutbound(
      MergedConfig from, Path workingFolder, Map<String, String> environment) {
    return new OutboundSettings(
        ProxyVariables.of(environment),
        SystemAuthorities.of(environment),
        from.get(CA_CERT).map(_ -> file(from, workingFolder, CA_CERT)),
        ofClients(from, workingFolder)
            .filter(tls -> tls.authority().isPresent())
            .map(tls -> new ClientSslContexts.Identity(tls.certificate(), tls.key())),
        from.get(CERT_TTL));
  }

  private static TlsFiles files(MergedConfig from, Path workingFolder, boolean hasAuthority) {
    return new TlsFiles(
        file(from, workingFolder, CERT),
        file(from, workingFolder, KEY),
        hasAuthority ? Optional.of(file(from, workingFolder, CA_CERT)) : Optional.empty(),
        from.get(CERT_TTL));
  }

  private static Path file(MergedConfig from, Path workingFolder, ConfigKey<Optional<String>> key) {
    return workingFolder.resolve(from.get(key).orElseThrow()).normalize();
  }

  private static boolean areForPeers(MergedConfig from) {
    return from.get(ClusterKeys.ENABLED) && from.get(ClusterKeys.P2P_TLS);
  }

  private static Optional<String> content(ConfigKey<Optional<String>> key, Path file) {
    boolean isKey = key.equals(KEY);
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
          PemFileReader.key(workingFolder.resolve(from.get(KEY).orElseThrow())),
          PemFileReader.certificates(workingFolder.resolve(from.get(CERT).orElseThrow()))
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
