package io.sampo.cluster.wire;

/**
 * The versions of the peer protocol. A message type may be sent only to peers whose {@linkplain
 * PeerNetwork#protocolOf version} has it.
 */
public final class PeerProtocolVersions {
  /** The oldest release that can run in one cluster with this build. */
  static final String MIN_SUPPORTED_RELEASE = "0.6.0";

  /**
   * Adds the identity of a connection's ends, the stages of a peer's removal, and bundles of reads.
   */
  public static final int RELEASE_0_5 = 13;

  /** Adds the reads of one query that share a view of a remote replica. */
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
