/**
 * Standby clusters: following another cluster, serving one, switchover and promotion. It knows no
 * other feature, and not where the other cluster is. Start with {@link StandbyService}.
 */
@NullMarked
package io.sampo.cluster.standby;

import org.jspecify.annotations.NullMarked;
