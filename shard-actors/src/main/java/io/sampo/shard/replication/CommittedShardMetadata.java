package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionSettings;
import java.util.Map;
import java.util.Set;

/**
 * The committed metadata of a shard.
 *
 * @param params the parameters of its collection
 * @param movesPoints whether points of its collection are migrating between shards
 * @param transfers ids of the running transfers to its replicas
 * @param fullCopyTargets peers whose replicas those transfers replace with a full copy
 * @param incarnation the catalog index at which the shard's content was last replaced, or 0
 */
public record CommittedShardMetadata(
    String collection,
    Map<PeerId, ReplicaState> replicas,
    CollectionParams params,
    boolean movesPoints,
    Set<Long> transfers,
    Set<PeerId> fullCopyTargets,
    long incarnation,
    ShardLeader leader,
    CollectionSettings settings) {}
