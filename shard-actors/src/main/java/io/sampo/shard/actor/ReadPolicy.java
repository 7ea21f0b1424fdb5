package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.shard.LocalShardReader;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What clients may read from this peer's replicas. It is applied on the thread of each read.
 *
 * @param readable a replica rejects the read if this returns false
 * @param expiry returns the current cutoff, or empty if points do not expire
 * @param clientView wraps the view that serves clients
 */
public record ReadPolicy(
    Predicate<ReplicaId> readable,
    Function<ReplicaId, Optional<ExpiryCutoff>> expiry,
    BiFunction<ReplicaId, LocalShardReader, LocalShardReader> clientView) {}
