package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.Optional;

/**
 * This peer's place in the network.
 *
 * @param self where others reach it; port 0 = that which it listens on
 * @param bindHost of the interface that it listens on
 * @param bindPort 0 = any free one
 * @param connectTimeout for a connection to be made
 * @param security empty = no TLS
 * @param auth the API keys between peers
 */
public record NetworkSettings(
    PeerAddress self,
    String bindHost,
    int bindPort,
    Duration connectTimeout,
    Optional<LineSecurity> security,
    PeerAuth auth) {
  /** Without API keys. */
  public NetworkSettings(
      PeerAddress self,
      String bindHost,
      int bindPort,
      Duration connectTimeout,
      Optional<LineSecurity> security) {
    this(self, bindHost, bindPort, connectTimeout, security, PeerAuth.NONE);
  }
}
