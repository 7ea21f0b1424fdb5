/**
 * The job that changes a collection's number of shards, stage by stage. Independent of the peer
 * protocol. Start with {@link ReshardingJob}.
 */
@NullMarked
package io.sampo.cluster.placement.resharding;

import org.jspecify.annotations.NullMarked;
