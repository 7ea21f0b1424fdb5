package io.sampo.cluster.api.upkeep;

import org.jspecify.annotations.Nullable;

/**
 * The quota configuration and this node's usage. An {@code exceeded} flag is {@code null} if that
 * resource is unlimited.
 */
public record QuotaStatus(
    QuotaConfig config,
    ResourceUsage usage,
    @Nullable Boolean memoryExceeded,
    @Nullable Boolean diskExceeded) {}
