package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.data.routing.PeerReadLatencyReport;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * One peer's view of all peers and collections. A standalone node lists itself as the only peer.
 */
public record ClusterOverview(
    PeerId self,
    boolean distributed,
    Optional<PeerId> leader,
    Optional<PeerId> coordinator,
    List<Peer> peers,
    List<CollectionOverview> collections) {
  /**
   * A member of the cluster.
   *
   * @param registration empty on a standalone node
   * @param zone empty text if none is set
   * @param resources empty if the peer did not respond
   * @param reads empty if no other peer has read from it recently
   */
  public record Peer(
      PeerId id,
      Optional<ClusterStatus.Peer> registration,
      String zone,
      boolean up,
      boolean draining,
      boolean listener,
      Optional<PeerResources> resources,
      Optional<PeerReadLatencyReport> reads) {}
}
