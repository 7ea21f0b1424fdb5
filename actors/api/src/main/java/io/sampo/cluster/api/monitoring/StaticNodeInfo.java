package io.sampo.cluster.api.monitoring;

import io.sampo.runtime.settings.NodeConfig;
import java.time.Instant;
import java.util.UUID;

/**
 * Node properties that are constant for the life of the process.
 *
 * @param id a unique id of this process run
 * @param version the Qdrant version that clients check
 * @param distribution the actual product name and version
 * @param tokens true if JWT access control is enabled
 */
public record StaticNodeInfo(
    UUID id,
    Instant startup,
    String version,
    String distribution,
    boolean tokens,
    NodeConfig config) {}
