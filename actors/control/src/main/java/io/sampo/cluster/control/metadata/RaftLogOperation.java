package io.sampo.cluster.control.metadata;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogEvent;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An operation in the metadata Raft log. */
public sealed interface RaftLogOperation {
  /**
   * Makes the caller the only writer of the coordinator's journal, and fences all earlier writers.
   *
   * @param held the fencing token that the caller must still hold, or null to acquire
   *     unconditionally
   * @param by the caller's unique id, so that a retry after a lost response does not fence the
   *     caller itself
   */
  record Acquire(@Nullable Long held, UUID by) implements RaftLogOperation {}

  /**
   * Appends catalog changes to the coordinator's journal. Succeeds only if {@code fencingToken} is
   * current and {@code previous} is the journal's last sequence number.
   *
   * @param writer a random id per start of the coordinator
   * @param previous the sequence number that the first change follows
   */
  record Append(
      @JsonProperty("epoch") long fencingToken,
      UUID writer,
      long previous,
      List<CatalogChange> changes)
      implements RaftLogOperation {
    public Append {
      changes = List.copyOf(changes);
    }

    public Stream<CatalogEvent> events() {
      return changes.stream().flatMap(change -> change.events().stream());
    }
  }

  /** Registers a peer, or updates its address or version. */
  record Announce(PeerRegistry.Peer peer) implements RaftLogOperation {}

  /**
   * Deletes the registry entry of a leaving member that has left the Raft group. It follows a
   * {@link CatalogEvent.PeerRemovalStarted}, so all peers can read it.
   */
  record Deregister(long member) implements RaftLogOperation {}

  /**
   * Records that the Pekko cluster that hosts the coordinator was formed from scratch. Each such
   * formation is numbered, and the number must be one higher than the previous one.
   */
  record Form(PekkoClusterGeneration formation) implements RaftLogOperation {}

  /**
   * Reports an unreachable member. The entry changes no state; committing it only proves that the
   * proposer has a quorum, and tells it how far the log is committed.
   */
  record Lost(long member) implements RaftLogOperation {}
}
