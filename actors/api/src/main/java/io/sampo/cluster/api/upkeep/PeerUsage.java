package io.sampo.cluster.api.upkeep;

import org.jspecify.annotations.Nullable;

/**
 * A peer's resource usage. The component names are part of the wire format.
 *
 * @param refusal the quota error with which the peer rejects writes, or {@code null}
 */
public record PeerUsage(
    @Nullable Integer memoryPercent, @Nullable Integer diskPercent, @Nullable String refusal) {}
