package io.sampo.cluster.api.upkeep;

/** What is wrong with a peer. The names are the codes that the API and the metrics show. */
public enum Cause {
  PEER_DOWN,
  /** It is no member any more, but still runs. Only the peer itself reports this. */
  PEER_REMOVED,
  /** No peer hears it, and its host does not answer: it is switched off or cut off. */
  PEER_UNREACHABLE,
  /** It runs, but some connections to or from it fail. */
  LINK_BLOCKED,
  NAME_UNRESOLVED,
  STRANGER_AT_ADDRESS,
  WRONG_API_KEY,
  /** It has not yet been given the key that other peers have, so they cannot demand it. */
  API_KEY_MISSING,
  CERTIFICATE_UNTRUSTED,
  CERTIFICATE_EXPIRED,
  CERTIFICATE_EXPIRING,
  DISK_LOW,
  DISK_FULL,
  DISK_STALLED,
  DISK_FAILED,
  METADATA_BEHIND,
  RAFT_FAILED,
  CLOCK_SKEW;

  /** Returns true if the peer still does all of its work. */
  public boolean isWarning() {
    return this == API_KEY_MISSING
        || this == CERTIFICATE_EXPIRING
        || this == DISK_LOW
        || this == CLOCK_SKEW;
  }

  /** Returns true if the peer cannot help to commit metadata, although it may respond. */
  public boolean stopsRaft() {
    return this == DISK_STALLED || this == DISK_FAILED || this == RAFT_FAILED;
  }

  /** Returns {@code warning} or {@code error}. */
  public String severity() {
    return isWarning() ? "warning" : "error";
  }
}
