package io.sampo.cluster.wire;

/**
 * The versions of the peer protocol. Message types that were added after {@link #MIN_SUPPORTED} may
 * be sent only to peers whose {@linkplain PeerNetwork#protocolOf version} is {@link #CURRENT}.
 */
public final class PeerProtocolVersions {
  /** The oldest release that can run in one cluster with this build. */
  static final String MIN_SUPPORTED_RELEASE = "efaf6ca";

  /** The protocol version of the oldest supported release. Older peers are disconnected. */
  public static final int MIN_SUPPORTED = 9;

  /**
   * The peer protocol version of this build. It adds three features to the previous version: a
   * request for a replica's last searchable operation; the Resharding replica states; and Raft
   * entries with unsigned 64-bit integers and JSON keys of any length.
   */
  public static final int CURRENT = 10;

  private PeerProtocolVersions() {}
}
