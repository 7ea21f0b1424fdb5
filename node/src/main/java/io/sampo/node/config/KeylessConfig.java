package io.sampo.node.config;

import io.sampo.cluster.api.access.WebPagePolicy;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.runtime.keyless.ClientScope;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigType;
import io.sampo.runtime.settings.KeyGroup;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The settings that say who is served without a key.
 *
 * @param chosen the value of {@code service.keyless_clients}
 * @param hasHost true if the operator has set {@code service.host}
 * @param origins the web pages that may use the node, besides local ones
 */
public record KeylessConfig(Optional<ClientScope> chosen, boolean hasHost, List<String> origins) {
  static final KeyGroup KEYS = new KeyGroup();

  static final ConfigKey<Optional<List<String>>> CLIENTS =
      KEYS.optional("service.keyless_clients", ConfigType.TEXT_LIST);
  private static final ConfigKey<Optional<List<String>>> ORIGINS =
      KEYS.optional("service.keyless_origins", ConfigType.TEXT_LIST);

  /**
   * Returns the clients of a node whose cluster has these hosts. Unless they are chosen, they are
   * this machine, and private addresses if anything shows that the node is meant for a network.
   */
  public ClientScope scope(Collection<String> peerHosts) {
    boolean isLocal = !hasHost && peerHosts.stream().allMatch(WebPagePolicy::isLoopback);
    return chosen.orElse(isLocal ? ClientScope.LOOPBACK : ClientScope.PRIVATE);
  }

  static void check(MergedConfig from) {
    try {
      var _ = readClients(from);
    } catch (IllegalArgumentException e) {
      from.reject(
          "%s has \"%s\", but takes loopback, private, any, and networks such as 203.0.113.0/24"
              .formatted(CLIENTS, e.getMessage()));
    }
    for (var origin : from.get(ORIGINS).orElse(List.of())) {
      if (!WebPagePolicy.isOrigin(origin)) {
        from.reject(
            "%s has \"%s\", but takes origins such as https://app.example.com"
                .formatted(ORIGINS, origin));
      }
    }
  }

  static KeylessConfig of(MergedConfig from) {
    return new KeylessConfig(
        readClients(from), from.isGiven(ServiceKeys.HOST), from.get(ORIGINS).orElse(List.of()));
  }

  /** An empty list counts as unset. */
  static boolean isChosen(MergedConfig from) {
    return !from.get(CLIENTS).orElse(List.of()).isEmpty();
  }

  private static Optional<ClientScope> readClients(MergedConfig from) {
    return from.get(CLIENTS).filter(_ -> isChosen(from)).map(ClientScope::parse);
  }
}
