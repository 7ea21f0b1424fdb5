/**
 * Starts new incarnations of shards, for restores and promotions of stale replicas, and measures
 * the lag of replicas. It must not know backups. Start with {@link ShardIncarnations}.
 */
@NullMarked
package io.sampo.cluster.data.incarnation;

import org.jspecify.annotations.NullMarked;
