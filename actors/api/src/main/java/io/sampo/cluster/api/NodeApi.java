package io.sampo.cluster.api;

import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.cluster.api.upkeep.UpkeepApi;

/**
 * Everything that a node offers to its clients. The assembly builds it, and both servers take it.
 */
public record NodeApi(
    CollectionsApi collections,
    DeletionsApi deletions,
    PointsApi points,
    ChangesApi changes,
    InferenceApi inference,
    ClusterApi cluster,
    ReplicaPromotionApi promotions,
    SalvageApi salvages,
    SnapshotsApi snapshots,
    UpkeepApi upkeep,
    DiagnosticsApi diagnostics,
    ClusterOverviewApi overview,
    StandbyApi standby,
    TelemetryApi telemetry) {

  /** Returns the same node with other points, such as those of the warm-up. */
  public NodeApi withPoints(PointsApi other) {
    return new NodeApi(
        collections,
        deletions,
        other,
        changes,
        inference,
        cluster,
        promotions,
        salvages,
        snapshots,
        upkeep,
        diagnostics,
        overview,
        standby,
        telemetry);
  }
}
