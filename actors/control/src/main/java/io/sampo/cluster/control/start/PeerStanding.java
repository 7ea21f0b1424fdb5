package io.sampo.cluster.control.start;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.LogHistory;
import io.sampo.cluster.raft.MemberId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A peer's answer to a survey: who it is, and what it knows of the peer that asks.
 *
 * @param run the id of its process
 * @param member the value of its {@link MemberId}
 * @param index its catalog index
 * @param voters the members that vote, as far as it knows
 * @param asker the entry of its registry for the asker's peer id
 * @param askerRun the process that it hears as that member
 * @param askerRemoved true if the asker's member has left both its registry and its Raft group
 * @param moves lets peers that have all moved find each other through one of them, which may lack
 *     the log entries to be elected itself; empty unless the asker is a member
 * @param history that of its applied Raft entries
 */
public record PeerStanding(
    UUID run,
    long member,
    Lineage lineage,
    long index,
    Phase phase,
    boolean hasLeader,
    List<Long> voters,
    PeerRegistry.@Nullable Peer asker,
    @Nullable UUID askerRun,
    boolean askerRemoved,
    List<Move> moves,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable LogHistory history) {
  /** A member that is heard at another address than the registered one. */
  public record Move(long member, String host, int port) {}

  /** Whether a peer takes part in its cluster. */
  public enum Phase {
    RUNNING,
    /** It is starting without {@code --reinit}, so it will probably take part soon. */
    RESUMING,
    /** It is starting with {@code --reinit}, has left its cluster, or its Raft has failed. */
    OUT
  }

  public UUID cluster() {
    return lineage.cluster();
  }

  boolean isRunning() {
    return phase == Phase.RUNNING;
  }
}
