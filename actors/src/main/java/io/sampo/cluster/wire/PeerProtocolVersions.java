package io.sampo.cluster.wire;

/**
 * Versions of the peer protocol. A message that {@link #MIN_SUPPORTED} lacks may be sent only to
 * peers whose {@linkplain PeerNetwork#protocolOf version} is {@link #CURRENT}.
 */
public final class PeerProtocolVersions {
  /** The oldest release that can run in one cluster with this build. */
  static final String MIN_SUPPORTED_RELEASE = "efaf6ca";

  /** The protocol version of the oldest supported release. Older peers are disconnected. */
  public static final int MIN_SUPPORTED = 9;

  /**
   * The protocol version of this build. It adds requests for a replica's last searchable operation,
   * the Resharding replica states, and Raft entries with integers up to 2^64 - 1 and keys of any
   * length.
   */
  public static final int CURRENT = 10;

  private PeerProtocolVersions() {}
}
