package io.sampo.cluster.api.access;

import io.sampo.runtime.keyless.KeylessClients;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Decides who may use a REST or gRPC port that asks for no key. Thread-safe. */
@FunctionalInterface
public interface KeylessGuard {
  /** Admits everybody, as on a port that asks for a key. */
  KeylessGuard NONE = (_, _, _) -> Optional.empty();

  /**
   * Returns why a request is refused and what to do, if it is.
   *
   * @param headers looks up request headers by lower-case name
   * @param isHealthCheck true if any address may send the request, under any name
   */
  Optional<String> refusal(
      InetAddress client, Function<String, Optional<String>> headers, boolean isHealthCheck);

  /**
   * Returns a guard that admits these clients, and of web pages only local and listed ones.
   *
   * @param host the configured name or address of this node
   * @param hasTls true if the port has a certificate, which a foreign page's name would not match
   */
  static KeylessGuard of(
      KeylessClients clients, List<String> origins, String host, boolean hasTls) {
    var pages =
        new WebPagePolicy(origins, name -> name.equalsIgnoreCase(host) || clients.isMember(name));
    return (client, headers, isHealthCheck) -> {
      var page = pages.checkOrigin(headers);
      if (isHealthCheck) {
        return page.flatMap(clients::refuse);
      }
      return clients
          .refusal(client)
          .or(() ->
              page.or(() -> hasTls ? Optional.empty() : pages.checkHost(client, headers))
                  .flatMap(clients::refuse));
    };
  }
}
