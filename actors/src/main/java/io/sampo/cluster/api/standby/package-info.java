/** The status of a standby cluster, and its switchover and promotion. */
@NullMarked
package io.sampo.cluster.api.standby;

import org.jspecify.annotations.NullMarked;
