package io.sampo.cluster.control.coordinator;

import java.util.Optional;

/** Reports whether all peers can read log entries of a given protocol version. */
@FunctionalInterface
public interface PeerProtocolCheck {
  /**
   * Returns the id and address of a peer whose {@linkplain
   * io.sampo.cluster.wire.PeerProtocolVersions version} is lower or not known yet, or empty if
   * there is none. Thread-safe.
   */
  Optional<String> unsupportedBy(int protocol);

  /** Returns the check for a standalone node, which always passes. */
  static PeerProtocolCheck alone() {
    return _ -> Optional.empty();
  }
}
