package io.sampo.cluster.wire;

/**
 * Versions of what peers can say to each other. Each build understands all that earlier ones say.
 * Whoever adds a message, or a kind of one, adds a version here, and sends it only to peers that
 * {@linkplain PeerNetwork#protocolOf understand} that version.
 */
public final class Protocol {
  /** Of the first release, whose peers name no version. */
  public static final int FIRST = 0;

  /** Peers name their version. */
  public static final int NAMED = 1;

  /** Large entries of the log are packed. */
  public static final int PACKED = 2;

  /** Shards are asked for samples, by examples, for values of formulas and for counts of values. */
  public static final int QUERIES = 3;

  /** Replicas give each other their files. */
  public static final int FILES = 4;

  /** Files of replicas are also held for backups, and let go by those who asked for them. */
  public static final int HOLDS = 5;

  /** The number of shards changes, and shards may hold points of others for a while. */
  public static final int RESHARDING = 6;

  /** A complete replica takes over points of another one, and keeps its own. */
  public static final int JOINS = 7;

  /** Moved points have a binary form, and leave marks that are told from deletions. */
  public static final int MARKS = 8;

  /** Peers tell what a read took, and how they stand with the quotas. */
  public static final int USAGE = 9;

  /** Raft entries may contain integers up to 2^64 - 1 and keys of any length. */
  public static final int ANY_METADATA = 10;

  /** Replicas report up to which operation their points are visible. */
  public static final int VISIBILITY = 11;

  /** What this build understands. */
  public static final int CURRENT = VISIBILITY;

  private Protocol() {}
}
