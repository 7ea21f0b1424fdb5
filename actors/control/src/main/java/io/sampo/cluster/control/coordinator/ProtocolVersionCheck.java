package io.sampo.cluster.control.coordinator;

import java.util.Optional;

/** Reports whether all peers can read log entries of a given protocol version. */
@FunctionalInterface
public interface ProtocolVersionCheck {
  /**
   * Finds a peer whose {@linkplain io.sampo.cluster.wire.PeerProtocolVersions protocol version} is
   * unknown or lower than {@code protocol}. Returns its id and address, or empty if there is no
   * such peer. Thread-safe.
   */
  Optional<String> unsupportedBy(int protocol);

  /** Returns the check for a standalone node, which always passes. */
  static ProtocolVersionCheck alone() {
    return _ -> Optional.empty();
  }
}
