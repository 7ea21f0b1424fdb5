package io.sampo.cluster.wire;

/**
 * The versions of the peer protocol. A message type may be sent only to peers whose {@linkplain
 * PeerNetwork#protocolOf version} has it.
 */
public final class PeerProtocolVersions {
  /** The oldest release that can run in one cluster with this build. */
  static final String MIN_SUPPORTED_RELEASE = "0.1.0";

  /** The protocol version of the oldest supported release. Older peers are disconnected. */
  public static final int MIN_SUPPORTED = 9;

  /**
   * The version of 0.2.0. It adds a request for a replica's last searchable operation, the
   * Resharding replica states, and Raft entries with unsigned 64-bit integers and long JSON keys.
   */
  public static final int RELEASE_0_2 = 10;

  /** Adds shard leaders and incarnations, write receipts, and Sampo's collection settings. */
  public static final int RELEASE_0_3 = 11;

  /** Adds versions of vectors, ids of files, and replicas that follow the catalog's schema. */
  public static final int RELEASE_0_4 = 12;

  /** The peer protocol version of this build. */
  public static final int CURRENT = RELEASE_0_4;

  private PeerProtocolVersions() {}
}
