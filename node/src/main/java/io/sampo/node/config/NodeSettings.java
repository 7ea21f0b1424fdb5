package io.sampo.node.config;

import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.standby.remote.RemoteSettings;
import io.sampo.node.network.OutboundSettings;
import io.sampo.node.tracing.TracingSettings;
import java.util.List;
import java.util.Optional;

/** All validated settings of a node. */
public record NodeSettings(
    LogSettings log,
    StorageSettings storage,
    ServiceSettings service,
    ClusterSettings cluster,
    InferenceSettings inference,
    List<RemoteSettings> remotes,
    Optional<TracingSettings> tracing,
    OutboundSettings outbound) {}
