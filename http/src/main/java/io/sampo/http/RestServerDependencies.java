package io.sampo.http;

import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.cluster.api.upkeep.UpkeepApi;
import java.util.Optional;

/** The dependencies of the REST server: the node's APIs and the dashboard's static files. */
public record RestServerDependencies(
    CollectionsApi collections,
    PointsApi points,
    ChangesApi changes,
    InferenceApi inference,
    ClusterApi cluster,
    ReplicaPromotionApi promotions,
    SnapshotsApi snapshots,
    UpkeepApi upkeep,
    DiagnosticsApi diagnostics,
    ClusterOverviewApi overview,
    StandbyApi standby,
    Optional<StaticAssetProvider> dashboard) {}
