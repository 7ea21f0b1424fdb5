package io.sampo.cluster.monitoring.diagnostics;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The health of this node and its cluster, collected for one metrics scrape.
 *
 * @param cluster empty on a standalone node
 * @param reachable this peer and all peers with a recent heartbeat
 * @param skewedClocks the number of peers whose clocks are too far from this peer's
 * @param faults the faults of this and other peers
 * @param damagedReplicas the number of local replicas that could not be opened
 * @param transfers the transfers whose source is this peer
 * @param archives the collections that this peer archives
 */
public record NodeHealth(
    boolean ready,
    Optional<ClusterStatus> cluster,
    Set<PeerId> reachable,
    int skewedClocks,
    List<Issue.PeerFault> faults,
    long damagedReplicas,
    List<ReplicaLagTracker.Lag> lags,
    List<RunningTransfer> transfers,
    List<ScheduleStatus> backupSchedules,
    List<ArchivesApi.Status> archives,
    List<RecallReport> recall) {
  /** A shard transfer with its progress. */
  public record RunningTransfer(
      String collection, TransferInfo transfer, TransferProgress progress) {}
}
