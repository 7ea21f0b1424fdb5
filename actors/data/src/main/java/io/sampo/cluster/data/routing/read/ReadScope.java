package io.sampo.cluster.data.routing.read;

import io.sampo.storage.model.PeerId;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What the pinned shards of a read need to know about it.
 *
 * @param hasEnded tells on any thread that no further step will follow
 * @param failedPeers the peers that have failed a later step in any attempt of the read; must be
 *     thread-safe
 */
public record ReadScope(BooleanSupplier hasEnded, Set<PeerId> failedPeers) {}
