package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;

import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.wire.PeerApiKeys;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the API key and JWT settings. */
final class ApiKeyConfig {
  static final KeyGroup KEYS = new KeyGroup();

  private static final ConfigKey<Optional<String>> API_KEY = KEYS.secret("service.api_key");
  private static final ConfigKey<Optional<String>> ALT_API_KEY = KEYS.secret("service.alt_api_key");
  private static final ConfigKey<Optional<String>> READ_ONLY_API_KEY =
      KEYS.secret("service.read_only_api_key");
  private static final ConfigKey<Boolean> JWT_RBAC = KEYS.declare("service.jwt_rbac", FLAG, false);

  private static final List<ConfigKey<Optional<String>>> ALL =
      List.of(API_KEY, ALT_API_KEY, READ_ONLY_API_KEY);

  /** What a template, an unexpanded variable or an attempt to switch a key off leaves behind. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("(?i)~|null|nil|none|true|false|no|off|\\$\\{.*}|\\$\\(.*\\)");

  private ApiKeyConfig() {}

  /** Rejects each setting that appears to restrict access, but would have no effect. */
  static void check(MergedConfig from) {
    if (from.get(JWT_RBAC) && full(from).isEmpty()) {
      from.reject(
          "%s is true, but %s, with which tokens are signed, is not given"
              .formatted(JWT_RBAC, API_KEY));
    } else {
      checkPeerPorts(from);
    }
  }

  /** Rejects peer ports that need no key or certificate, although clients do. */
  private static void checkPeerPorts(MergedConfig from) {
    boolean isProtected = of(from).areRequired() || from.get(TlsConfig.VERIFY_CLIENTS);
    if (!isProtected || !from.get(ClusterKeys.ENABLED) || from.get(ClusterKeys.P2P_TLS)) {
      return;
    }
    if (full(from).isEmpty()) {
      from.reject(
          "Clients need a key or a certificate, but any node could join this cluster without one. Set %s or %s on all peers"
              .formatted(API_KEY, ClusterKeys.P2P_TLS));
    } else if (!from.get(ServiceKeys.ENFORCE_INTERNAL_AUTH) && !KeylessConfig.isChosen(from)) {
      from.reject(
          "%s is false, so a node could join this cluster without the key. Remove that setting, or set %s to those who may"
              .formatted(ServiceKeys.ENFORCE_INTERNAL_AUTH, KeylessConfig.CLIENTS));
    }
  }

  /** Returns a warning for each key that is probably not meant as one. */
  static List<String> placeholders(MergedConfig from) {
    return ALL.stream()
        .filter(key -> from.get(key).filter(PLACEHOLDER.asMatchPredicate()).isPresent())
        .map(key -> key + " looks like a placeholder, but is used as a key that anyone can guess")
        .toList();
  }

  /** Returns an alarm if an earlier release demanded the key ~, where this one demands none. */
  static Optional<String> openedByNull(MergedConfig from) {
    return ALL.stream()
        .filter(key -> from.formerText(key).isPresent() && !of(from).areRequired())
        .findFirst()
        .map(key ->
            ("THIS NODE IS OPEN: it accepts every request without an API key. %s is ~, which is"
                    + " YAML's null; releases up to 0.5.0 took it for a key. Set a key, or write"
                    + " null if none is wanted")
                .formatted(key));
  }

  static ApiKeyAuthenticator of(MergedConfig from) {
    return ApiKeyAuthenticator.of(full(from), from.get(READ_ONLY_API_KEY), from.get(JWT_RBAC));
  }

  /**
   * Returns the API keys with which peers authenticate each other. The read-only key and JWTs are
   * not accepted between peers.
   */
  static PeerApiKeys ofPeers(MergedConfig from) {
    return new PeerApiKeys(full(from));
  }

  private static List<String> full(MergedConfig from) {
    return Stream.of(API_KEY, ALT_API_KEY).flatMap(key -> from.get(key).stream()).toList();
  }
}
