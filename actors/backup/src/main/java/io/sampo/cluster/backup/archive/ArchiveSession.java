package io.sampo.cluster.backup.archive;

import java.util.Objects;
import java.util.UUID;

/**
 * One peer's turn at writing a collection's archive. A session is committed to the catalog first,
 * and then stored in the chain. That reveals a copy of the cluster: it has the same peer ids and
 * catalog indexes, but its sessions are missing from the original's catalog.
 *
 * @param owner a random id that all sessions of a cluster share, until it parts from a copy
 * @param term a catalog index at which the peer had the claim, so a successor's is higher
 */
public record ArchiveSession(UUID owner, UUID id, long term) {
  public ArchiveSession {
    Objects.requireNonNull(owner);
    Objects.requireNonNull(id);
  }

  /** Returns true if the other session is this one, or an earlier one of the same owner. */
  public boolean continues(ArchiveSession other) {
    return equals(other) || (owner.equals(other.owner) && other.term < term);
  }
}
