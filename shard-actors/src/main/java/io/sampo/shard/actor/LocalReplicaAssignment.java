package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.schema.CollectionConfig;
import java.nio.file.Path;

/**
 * A replica that the committed metadata assigns to this peer.
 *
 * @param alone whether it is the shard's only replica, so that no other can be ahead of it
 */
public record LocalReplicaAssignment(
    ReplicaId id, Path folder, CollectionConfig config, ReplicaState state, boolean alone) {}
