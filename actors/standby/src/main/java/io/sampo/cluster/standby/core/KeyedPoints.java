package io.sampo.cluster.standby.core;

import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Point states of one shard key, which is {@code null} with automatic sharding. */
public record KeyedPoints(@Nullable ShardKey key, List<ReplicatedPoint> points) {}
