package io.sampo.cluster.backup.archive;

import java.util.Objects;
import java.util.UUID;

/**
 * One peer's turn at writing a collection's archive. It is stored in the cluster's metadata first,
 * and then in the archive. A copy of the cluster has the same peer ids and catalog indexes, but its
 * sessions are missing from the original's metadata.
 *
 * @param owner the same for all sessions of a cluster, until it finds that it has a copy
 * @param term a catalog index at which the peer had the claim, so a successor's is higher
 */
public record ArchiveSession(UUID owner, UUID id, long term) {
  public ArchiveSession {
    Objects.requireNonNull(owner);
    Objects.requireNonNull(id);
  }

  /** Returns true if the other session is this one, or one that led to it. */
  public boolean continues(ArchiveSession other) {
    return equals(other) || (owner.equals(other.owner) && other.term < term);
  }
}
