/**
 * Pure planning of replica additions, moves and drops, so that every shard has its target replica
 * count, evenly spread. Independent of how the cluster is observed and how steps are run. Start
 * with {@link BalancePlanner}.
 */
@NullMarked
package io.sampo.cluster.placement.balance.core;

import org.jspecify.annotations.NullMarked;
