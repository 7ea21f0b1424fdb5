package io.sampo.cluster.control.start;

/**
 * All inputs of {@link StartRules}. Each has few values, so that a test can enumerate them. {@link
 * StartEvidence} derives them.
 *
 * @param isClustered true with {@code cluster.enabled}
 * @param hasMoved true if the peer's URI differs from the one that its metadata list
 * @param wasReinitialized true if its cluster is the successor of another one
 * @param isNewerThanBootstrap true if it has metadata that the bootstrap peer's cluster lacks
 * @param hasWaited true once the peer has asked the others for as long as it may
 */
public record StartFacts(
    Volume volume,
    boolean isClustered,
    boolean reinit,
    boolean discardsMetadata,
    boolean hasMoved,
    boolean wasReinitialized,
    OwnCluster own,
    Rival rival,
    Bootstrap bootstrap,
    boolean isNewerThanBootstrap,
    boolean hasWaited) {

  /** What the storage folder holds. */
  public enum Volume {
    /** Neither metadata nor shards. */
    EMPTY,
    /** Shards without metadata, or metadata that are damaged beyond repair. */
    ORPHAN,
    /** A member whose metadata are missing or beyond repair, and that remembers other members. */
    LOST,
    /** A node that has always been alone, without data. */
    BLANK,
    /** A node that has always been alone, with data. */
    SOLE,
    /** The only remaining member of a cluster. */
    LAST,
    /** A member of a cluster of several peers. */
    MEMBER,
    /** A member that has last run standalone. The other facts refer to its saved membership. */
    DETACHED,
    /** A member whose metadata users have changed while it ran standalone. */
    DIVERGED,
    /** A peer that knows that it was removed. */
    REMOVED;

    /** Returns true if the peer shares its cluster with others. */
    boolean isMember() {
      return this == MEMBER || this == DETACHED;
    }
  }

  /** What the other members of the peer's cluster say. The first constant that fits applies. */
  public enum OwnCluster {
    /** Another process runs as this member, and has answered. */
    TWIN,
    /** A member hears another process as this member. That may have ended a moment ago. */
    HEARS_TWIN,
    /** A majority has applied other Raft entries than this member, and has a leader. */
    FORKED,
    /** This member was removed. */
    REMOVED,
    /** A majority of the voters answers. */
    WORKING,
    /** A member knows a leader. It may have lost that a moment ago. */
    CLAIMS_LEADER,
    /** The voters that answer are a majority only together with this peer. */
    NEEDS_VOTE,
    /** Too few answer, and one of them has newer metadata. */
    NEWER_MINORITY,
    /** Too few answer. */
    MINORITY,
    /** No member answers. */
    SILENT;

    boolean hasMajority() {
      return this == FORKED || this == WORKING || this == CLAIMS_LEADER || this == NEEDS_VOTE;
    }
  }

  /** Another running cluster that has parted from the peer's, and that expects the peer. */
  public enum Rival {
    /**
     * A cluster that ranks above the peer's and has all its metadata: an ancestor that still has a
     * majority, or another successor of that ancestor, which outranks it.
     */
    SENIOR,
    /** Such a cluster that lacks some of the peer's metadata. */
    OLDER_SENIOR,
    /** A successor that has all the peer's metadata. */
    SUCCESSOR,
    /** A successor that lacks some. */
    OLDER_SUCCESSOR,
    NONE
  }

  /** Who runs at the URI of {@code --bootstrap}. */
  public enum Bootstrap {
    /** The flag is absent, or names this process. */
    NONE,
    /** No process, or a peer that is starting or has left its cluster. */
    SILENT,
    /** A member of the peer's cluster. */
    OWN,
    /**
     * A member of a cluster that has a common ancestor with it, or is its ancestor or successor.
     */
    RELATED,
    /** A member of any other cluster. */
    FOREIGN
  }

  /** Returns the facts of a volume without usable metadata. */
  public static StartFacts withoutMetadata(Volume volume, StartFlags flags) {
    return new StartFacts(
        volume,
        flags.uri().isPresent(),
        flags.reinit(),
        flags.discardsMetadata(),
        false,
        false,
        OwnCluster.SILENT,
        Rival.NONE,
        flags.bootstrap().isPresent() ? Bootstrap.SILENT : Bootstrap.NONE,
        false,
        false);
  }

  boolean hasBootstrap() {
    return bootstrap != Bootstrap.NONE;
  }

  boolean isRemoved() {
    return volume == Volume.REMOVED || (volume.isMember() && own == OwnCluster.REMOVED);
  }
}
