/**
 * What shards and routing need to know of a resharding: hash rings, versions and peer calls. It
 * must not know the job that runs it. Start with {@link ReshardingHashRings}.
 */
@NullMarked
package io.sampo.cluster.data.resharding;

import org.jspecify.annotations.NullMarked;
