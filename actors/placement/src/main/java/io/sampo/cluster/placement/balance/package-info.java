/**
 * Replica repair, rebalancing and automatic splits: observes the cluster, runs the planner and
 * submits its steps to the coordinator. Independent of the transfer mechanics and the REST API.
 * Start with {@link Balancer}.
 */
@NullMarked
package io.sampo.cluster.placement.balance;

import org.jspecify.annotations.NullMarked;
