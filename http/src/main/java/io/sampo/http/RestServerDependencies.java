package io.sampo.http;

import io.sampo.cluster.data.collection.api.CollectionsApi;
import io.sampo.cluster.data.collection.api.InferenceApi;
import io.sampo.cluster.data.collection.api.PointsApi;
import io.sampo.cluster.data.feed.ChangesApi;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.operations.cluster.ClusterApi;
import io.sampo.cluster.operations.diagnostics.DiagnosticsApi;
import io.sampo.cluster.operations.incarnation.ReplicaPromotionApi;
import io.sampo.cluster.operations.overview.ClusterOverviewApi;
import io.sampo.cluster.operations.snapshot.api.SnapshotsApi;
import io.sampo.cluster.operations.standby.StandbyApi;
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
    QuotaAndIssueServices upkeep,
    DiagnosticsApi diagnostics,
    ClusterOverviewApi overview,
    StandbyApi standby,
    Optional<StaticAssetProvider> dashboard) {}
