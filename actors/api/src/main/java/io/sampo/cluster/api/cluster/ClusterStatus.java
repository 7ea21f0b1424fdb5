package io.sampo.cluster.api.cluster;

import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The response of {@code GET /cluster} in distributed mode.
 *
 * @param peers all known peers
 * @param sendFailures the Raft messages that could not be delivered, by peer URI
 */
public record ClusterStatus(
    PeerId self,
    SortedMap<PeerId, Peer> peers,
    RaftInfo raft,
    ConsensusThread thread,
    Map<String, RaftSendFailureStats> sendFailures) {

  /** A peer's peer-to-peer URI with a trailing slash, its API version, and whether it votes. */
  public record Peer(String uri, String version, boolean voter) {}

  /**
   * The local Raft status.
   *
   * @param leader empty if no leader is known
   * @param role empty if Raft has not run in this process
   */
  public record RaftInfo(
      int term,
      long commit,
      long pendingOperations,
      Optional<PeerId> leader,
      Optional<Role> role,
      boolean isVoter) {}

  /** The Raft role as Qdrant's API names it. Learners appear as non-voting followers. */
  public enum Role {
    Follower,
    Candidate,
    Leader
  }

  /** The status of the local consensus thread. */
  public sealed interface ConsensusThread {
    /** Consensus is running. */
    record Working(Instant lastUpdate) implements ConsensusThread {}

    /** This peer has stopped taking part in consensus. */
    record Stopped() implements ConsensusThread {}

    /** Consensus failed and is being restarted. */
    record StoppedWithError(String error) implements ConsensusThread {}
  }
}
