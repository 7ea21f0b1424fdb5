package io.sampo.cluster.control.membership;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;

/**
 * The size and search load that a peer reports for one replica.
 *
 * @param bytes the size of its vectors and payloads
 * @param searchedBytes vector bytes compared by searches since the replica was opened
 */
public record ReplicaLoadReport(ReplicaId shard, PeerId peer, long bytes, long searchedBytes) {}
