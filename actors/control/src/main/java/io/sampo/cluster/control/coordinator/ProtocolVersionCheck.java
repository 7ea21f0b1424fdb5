package io.sampo.cluster.control.coordinator;

/** Reports whether all peers can read log entries of a given protocol version. */
@FunctionalInterface
public interface ProtocolVersionCheck {
  /**
   * Returns false if a peer's {@linkplain io.sampo.cluster.wire.PeerProtocolVersions protocol
   * version} is lower than {@code protocol}, or may be. Thread-safe.
   */
  boolean allPeersSupport(int protocol);

  /** Returns the check for a standalone node, which always passes. */
  static ProtocolVersionCheck alone() {
    return _ -> true;
  }
}
