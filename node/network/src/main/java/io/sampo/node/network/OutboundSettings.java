package io.sampo.node.network;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * How a node reaches snapshot URLs, buckets and model providers.
 *
 * @param authority CAs to trust besides the system's
 * @param identity presented if a server asks for a client certificate
 * @param reload interval after which a new connection reloads the files; empty for never
 */
public record OutboundSettings(
    ProxyVariables proxies,
    SystemAuthorities system,
    Optional<Path> authority,
    Optional<ClientSslContexts.Identity> identity,
    Optional<Duration> reload) {}
