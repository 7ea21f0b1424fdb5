package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import java.util.Map;
import java.util.Set;

/**
 * The committed metadata of a shard.
 *
 * @param params the parameters of its collection
 * @param indexes payload indexes by path
 * @param movesPoints whether points of its collection are migrating between shards
 * @param transfers ids of the running transfers to its replicas
 * @param fullCopyTargets peers whose replicas those transfers replace with a full copy
 */
public record CommittedShardMetadata(
    Map<PeerId, ReplicaState> replicas,
    CollectionParams params,
    Map<String, FieldSchema> indexes,
    boolean movesPoints,
    Set<Long> transfers,
    Set<PeerId> fullCopyTargets) {}
