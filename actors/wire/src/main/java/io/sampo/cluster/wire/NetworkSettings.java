package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings of this peer's network endpoint.
 *
 * @param self the advertised address; port 0 = the bound port
 * @param bindHost the interface to listen on
 * @param bindPort 0 = any free port
 * @param security empty = no TLS
 * @param auth the API key authentication between peers
 */
public record NetworkSettings(
    PeerAddress self,
    String bindHost,
    int bindPort,
    Duration connectTimeout,
    Optional<PeerTlsEngineFactory> security,
    PeerAuthenticationPolicy auth) {}
