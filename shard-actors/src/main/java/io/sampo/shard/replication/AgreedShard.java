package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import java.util.Map;
import java.util.Set;

/**
 * A shard as all peers agree that it is.
 *
 * @param params those of its collection
 * @param indexes of payloads, by path
 * @param movesPoints whether points of its collection are given to other shards
 * @param transfers numbers of the transfers that go on to its replicas
 * @param copiedAnew peers whose replicas these replace, by the files or points of another one
 */
public record AgreedShard(
    Map<PeerId, ReplicaState> replicas,
    CollectionParams params,
    Map<String, FieldSchema> indexes,
    boolean movesPoints,
    Set<Long> transfers,
    Set<PeerId> copiedAnew) {}
