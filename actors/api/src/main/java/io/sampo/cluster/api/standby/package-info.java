/**
 * The status of a standby cluster, and its switchover and promotion. Start with {@link StandbyApi}.
 * It must not know the protocol between sites.
 */
@NullMarked
package io.sampo.cluster.api.standby;

import org.jspecify.annotations.NullMarked;
