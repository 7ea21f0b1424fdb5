package io.sampo.cluster.wire;

/**
 * The versions of the peer protocol. A message type may be sent only to peers whose {@linkplain
 * PeerNetwork#announcedProtocol version} has it.
 */
public final class PeerProtocolVersions {
  /** The oldest release that can run in one cluster with this build. */
  static final String MIN_SUPPORTED_RELEASE = "0.6.0";

  /** The version of release 0.5.0, on which the replay of a stored Raft log depends. */
  public static final int RELEASE_0_5 = 13;

  /** The version of release 0.6.0. */
  public static final int RELEASE_0_6 = 14;

  /** The version of release 0.7.0. */
  public static final int RELEASE_0_7 = 15;

  /**
   * The protocol version of the oldest supported release. Older peers are disconnected, so every
   * peer can be assumed to have it, even one that has not been reached.
   */
  public static final int MIN_SUPPORTED = RELEASE_0_6;

  /** The peer protocol version of this build. */
  public static final int CURRENT = RELEASE_0_7;

  private PeerProtocolVersions() {}
}
