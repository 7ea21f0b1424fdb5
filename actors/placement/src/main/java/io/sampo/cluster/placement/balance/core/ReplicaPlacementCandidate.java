package io.sampo.cluster.placement.balance.core;

import io.sampo.storage.model.PeerId;

/**
 * A peer as a candidate for replica placement.
 *
 * @param zone its failure domain
 * @param reachable true if it is reachable and has opened its shards
 * @param acceptsReplicas true if it may receive replicas now
 * @param acceptsReplicasLater true if it may receive replicas once it has been reachable long
 *     enough
 * @param draining true if it is being drained
 */
public record ReplicaPlacementCandidate(
    PeerId peer,
    String zone,
    boolean reachable,
    boolean acceptsReplicas,
    boolean acceptsReplicasLater,
    boolean draining) {}
