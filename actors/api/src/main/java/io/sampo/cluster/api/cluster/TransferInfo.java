package io.sampo.cluster.api.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.sampo.transfer.model.TransferMethod;
import org.jspecify.annotations.Nullable;

/**
 * A running shard transfer.
 *
 * @param number identifies the transfer within the cluster
 * @param toShardId the target shard of {@code replicate_points}; {@code null} if the target is a
 *     replica of the same shard
 * @param sync whether the source keeps its replica
 */
public record TransferInfo(
    @JsonIgnore long number,
    int shardId,
    @Nullable Integer toShardId,
    long from,
    long to,
    boolean sync,
    TransferMethod method) {}
