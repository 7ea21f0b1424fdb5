package io.sampo.node.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.api.backup.ArchivesApi;
import java.util.List;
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
   * @param role its Raft role, or null if it is down
   * @param voter false for a learner
   * @param connected true for the peer that responded
   * @param replicas how many replicas of the reported collections it holds
   */
  public record Peer(
      long id,
      String uri,
      boolean up,
      @Nullable String role,
      boolean voter,
      boolean connected,
      boolean draining,
      long replicas) {}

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
   */
  public record Problem(Health health, String description, String advice) {}
}
