package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogChange;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An operation in the metadata Raft log. */
public sealed interface RaftLogOperation {
  /**
   * Makes the caller the only writer of the coordinator's journal, and fences all earlier writers.
   *
   * @param held the epoch that the caller must still hold, or null to acquire unconditionally
   * @param by the caller's unique id, so that a retry after a lost response does not fence the
   *     caller itself
   */
  record Acquire(@Nullable Long held, UUID by) implements RaftLogOperation {}

  /**
   * Appends changes to the journal if the epoch is current and {@code previous} is the last
   * sequence number.
   *
   * @param writer a random id per coordinator incarnation
   * @param previous the sequence number that the first change follows
   */
  record Append(long epoch, UUID writer, long previous, List<CatalogChange> changes)
      implements RaftLogOperation {
    public Append {
      changes = List.copyOf(changes);
    }
  }

  /** Registers a peer, or updates its address or version. */
  record Announce(PeerRegistry.Peer peer) implements RaftLogOperation {}

  /**
   * Starts a new generation of the coordinator's Pekko cluster. Generations must be consecutive.
   */
  record Form(ControlClusterGeneration formation) implements RaftLogOperation {}

  /** Reports an unreachable member: a no-op whose commit proves the proposer has a quorum. */
  record Lost(long member) implements RaftLogOperation {}
}
