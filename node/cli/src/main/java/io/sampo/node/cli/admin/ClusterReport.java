package io.sampo.node.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.upkeep.Cause;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster as one peer sees it. The component names are the keys that {@code sampo
 * status --json} prints, so scripts depend on them.
 *
 * @param peers empty for a standalone node
 * @param standby {@code null} unless the cluster is one
 */
public record ClusterReport(
    Health health,
    List<Peer> peers,
    List<CollectionReport> collections,
    List<Problem> problems,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StandbyReport standby,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ArchivesApi.Status> archives) {
  /**
   * A member of the cluster.
   *
   * @param up true if it responds to the peer that was asked
   * @param ready true if it is up, and not known to fail its readiness check
   * @param causes the codes of its faults
   * @param role its Raft role, or null if it is down or its disk hangs
   * @param voter false for a learner
   * @param connected true for the peer that responded
   * @param replicas how many replicas of the reported collections it holds
   * @param listener {@code null} for a normal peer
   */
  public record Peer(
      long id,
      String uri,
      boolean up,
      boolean ready,
      List<String> causes,
      @Nullable String role,
      boolean voter,
      boolean connected,
      boolean draining,
      long replicas,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Listener listener) {

    /** Returns {@code up}, {@code not ready}, {@code unreachable} or {@code down}. */
    public String state() {
      if (up) {
        return ready ? "up" : "not ready";
      }
      return causes.contains(Cause.PEER_DOWN.name()) ? "down" : "unreachable";
    }

    boolean canCommit() {
      return up
          && Stream.of(Cause.values())
              .filter(Cause::stopsRaft)
              .map(Cause::name)
              .noneMatch(causes::contains);
    }
  }

  /**
   * The progress of a listener.
   *
   * @param lagOperations how many operations it lacks in all collections; null if that is unknown
   */
  public record Listener(@Nullable Long lagOperations) {}

  /**
   * The status of one collection.
   *
   * @param points the approximate count, or null if a shard is unavailable
   */
  public record CollectionReport(
      String name,
      Health health,
      @Nullable Long points,
      long activeReplicas,
      CollectionReplicaPlacement layout) {}

  /**
   * Something that needs an operator's attention.
   *
   * @param health the health level that the problem causes; {@code HEALTHY} if it is only a
   *     recommendation
   * @param cause the code of a peer's fault; {@code null} for other problems, like {@code peerId}
   */
  public record Problem(
      Health health,
      String description,
      String advice,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String cause,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long peerId) {

    Problem(Health health, String description, String advice) {
      this(health, description, advice, null, null);
    }
  }
}
