package io.sampo.cluster.api.monitoring;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One peer's view of all peers and collections. A standalone node lists itself as the only peer.
 * Only a client with global rights sees the peers, the leader and the coordinator.
 *
 * @param removed set if this peer has left the cluster, whose peers and collections it then omits
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record ClusterOverview(
    long peerId,
    boolean distributed,
    @Nullable Long leader,
    @Nullable Long coordinator,
    List<Peer> peers,
    List<CollectionOverview> collections,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Removal removed) {

  /** The URIs of the peers that the cluster had when this peer left it. */
  public record Removal(List<String> remainingPeers) {}

  /**
   * A member of the cluster.
   *
   * @param uri {@code null} on a standalone node, like {@code version}
   * @param ready {@code null} if it did not respond
   * @param lagOperations how many operations a listener lacks; {@code null} for other peers, or if
   *     that is unknown
   * @param readLatencySec {@code null} if no other peer has read from it recently
   * @param slow true if reads avoid it
   * @param resources {@code null} if it did not respond
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Peer(
      long peerId,
      @Nullable String uri,
      @Nullable String version,
      @Nullable String zone,
      boolean up,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean ready,
      boolean voter,
      boolean draining,
      boolean listener,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long lagOperations,
      @Nullable Double readLatencySec,
      boolean slow,
      @Nullable Resources resources,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<UnusedData> unusedData,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Damage> damage) {
    public Peer {
      unusedData = unusedData == null ? List.of() : List.copyOf(unusedData);
      damage = damage == null ? List.of() : List.copyOf(damage);
    }
  }

  /**
   * A replica that is set aside or, without a collection and shard, a file found damaged lately.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Damage(String reason, @Nullable String collection, @Nullable Integer shardId) {}

  /** The resource usage of a peer. A size is 0 if it is unknown. */
  public record Resources(
      int cpus,
      double cpuLoad,
      long diskUsedBytes,
      long diskTotalBytes,
      long memoryUsedBytes,
      long memoryTotalBytes,
      long heapUsedBytes,
      long heapMaxBytes,
      double requestsPerSec,
      long uptimeSec) {}
}
