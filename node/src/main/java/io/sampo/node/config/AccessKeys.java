package io.sampo.node.config;

import io.sampo.cluster.access.ApiKeys;
import java.util.List;
import java.util.stream.Stream;

/** The keys and tokens that clients may show. */
final class AccessKeys {
  private AccessKeys() {}

  /** Where others were meant to be kept out, and would not be. */
  static List<Fault> faults(Merged from) {
    if (from.flag("service.jwt_rbac") && full(from).isEmpty()) {
      return List.of(
          new Fault(
              "service.jwt_rbac is true, but service.api_key, with which tokens are signed, is not"
                  + " given"));
    }
    if (from.flag("service.enforce_internal_auth")
        && from.flag("cluster.enabled")
        && of(from).areNeeded()) {
      return List.of(
          new Fault(
              "service.enforce_internal_auth is true, but peers know each other by certificates, not by"
                  + " API keys: set cluster.p2p.enable_tls in its place"));
    }
    return List.of();
  }

  static ApiKeys of(Merged from) {
    return ApiKeys.of(
        full(from), from.optionalText("service.read_only_api_key"), from.flag("service.jwt_rbac"));
  }

  private static List<String> full(Merged from) {
    return Stream.of("service.api_key", "service.alt_api_key")
        .flatMap(key -> from.optionalText(key).stream())
        .toList();
  }
}
