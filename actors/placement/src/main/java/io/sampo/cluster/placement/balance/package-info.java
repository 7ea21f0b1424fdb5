/**
 * Replica repair and rebalancing: observes the cluster, runs the planner and submits its steps to
 * the coordinator. Independent of the transfer mechanics and the REST API.
 */
@NullMarked
package io.sampo.cluster.placement.balance;

import org.jspecify.annotations.NullMarked;
