package io.sampo.node.config;

import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.wire.PeerApiKeys;
import java.util.List;
import java.util.stream.Stream;

/** Reads the API key and JWT settings. */
final class ApiKeyConfig {
  private ApiKeyConfig() {}

  /**
   * Validates the API key settings. Returns an error for each setting that appears to restrict
   * access but would have no effect.
   */
  static List<ConfigError> faults(MergedConfig from) {
    if (from.flag("service.jwt_rbac") && full(from).isEmpty()) {
      return List.of(
          new ConfigError(
              "service.jwt_rbac is true, but service.api_key, with which tokens are signed, is not"
                  + " given"));
    }
    return List.of();
  }

  static ApiKeyAuthenticator of(MergedConfig from) {
    return ApiKeyAuthenticator.of(
        full(from), from.optionalText("service.read_only_api_key"), from.flag("service.jwt_rbac"));
  }

  /**
   * Returns the API keys with which peers authenticate each other. The read-only key and JWTs are
   * not accepted between peers.
   */
  static PeerApiKeys ofPeers(MergedConfig from) {
    return new PeerApiKeys(full(from));
  }

  private static List<String> full(MergedConfig from) {
    return Stream.of("service.api_key", "service.alt_api_key")
        .flatMap(key -> from.optionalText(key).stream())
        .toList();
  }
}
