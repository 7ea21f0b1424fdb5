package io.sampo.cluster.balance;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;

/**
 * What a peer tells of one of its replicas.
 *
 * @param bytes of its vectors and payloads
 * @param searchedBytes of the vectors that searches have compared since it was opened
 */
public record ReplicaUse(ReplicaId shard, PeerId peer, long bytes, long searchedBytes) {}
