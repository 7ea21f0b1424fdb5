package io.sampo.http;

import io.sampo.cluster.control.membership.ClusterApi;
import io.sampo.cluster.data.collection.api.CollectionsApi;
import io.sampo.cluster.data.collection.api.PointsApi;
import io.sampo.cluster.operations.diagnostics.DiagnosticsApi;
import io.sampo.cluster.operations.overview.OverviewApi;
import io.sampo.cluster.operations.snapshot.SnapshotsApi;
import io.sampo.cluster.operations.upkeep.QuotasAndIssues;
import java.util.Optional;

/** The node APIs and the static files that the REST server exposes. */
public record RestBackendApis(
    CollectionsApi collections,
    PointsApi points,
    ClusterApi cluster,
    SnapshotsApi snapshots,
    QuotasAndIssues upkeep,
    DiagnosticsApi diagnostics,
    OverviewApi overview,
    Optional<StaticContent> dashboard) {}
