/**
 * Reads one shard from its replicas: ranks them, asks as many as the consistency needs, fails over,
 * and reconciles their responses. It knows nothing of writes. Start with {@link QuorumShardReader}.
 */
@NullMarked
package io.sampo.cluster.data.routing.read;

import org.jspecify.annotations.NullMarked;
