/**
 * Manages the control cluster, which is the Pekko cluster that hosts the coordinator. It detects
 * failed peers, and uses the Raft status and heartbeats to decide when to form the cluster, join it
 * or down a member. Independent of the catalog. Start with {@link ControlPlane}.
 */
@NullMarked
package io.sampo.cluster.control.formation;

import org.jspecify.annotations.NullMarked;
