package io.sampo.cluster.balance.core;

import io.sampo.storage.model.PeerId;

/**
 * A peer as a candidate for replica placement.
 *
 * @param zone its failure domain
 * @param heard true if it is reachable and has opened its shards
 * @param takes true if it may receive replicas now
 * @param later true if it may receive replicas once it has been reachable long enough
 * @param leaves true if it is being drained
 */
public record Site(
    PeerId peer, String zone, boolean heard, boolean takes, boolean later, boolean leaves) {}
