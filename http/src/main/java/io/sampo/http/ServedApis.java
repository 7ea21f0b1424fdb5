package io.sampo.http;

import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.cluster.upkeep.Upkeep;

/** The node APIs that the REST server exposes. */
public record ServedApis(
    CollectionsApi collections,
    PointsApi points,
    ClusterApi cluster,
    SnapshotsApi snapshots,
    Upkeep upkeep) {}
