package io.sampo.cluster.control.catalog.model;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The end of this cluster's last link as a standby.
 *
 * @param switchover {@code null} if the other cluster took no part
 */
public record Promotion(UUID link, @Nullable UUID switchover) {}
