package io.sampo.cluster.api.monitoring;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A collection with the statistics of its replicas. Its totals count one serving replica per shard.
 * Only a client that may inspect it sees its shards, transfers and resharding.
 *
 * @param status red if a shard has no reachable serving replica
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record CollectionOverview(
    String name,
    List<String> aliases,
    CollectionInfo.Status status,
    long pointsCount,
    long sizeBytes,
    int replicationFactor,
    List<Shard> shards,
    List<Transfer> transfers,
    @Nullable Resharding resharding) {

  /** A shard; {@code shardKey} is {@code null} with automatic sharding. */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Shard(int shardId, @Nullable ShardKey shardKey, List<Replica> replicas) {}

  /**
   * A replica. Its sizes are {@code null} if it has not started or its peer did not respond.
   *
   * @param closed true if its files are closed because it is idle
   * @param tombstonesCount the deleted points whose ids it keeps
   * @param tombstonesHeldBy why it keeps them beyond their retention, if it does
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Replica(
      long peerId,
      String state,
      @Nullable Long pointsCount,
      @Nullable Long sizeBytes,
      boolean closed,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long tombstonesCount,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String tombstonesHeldBy) {}

  public record Transfer(
      @JsonUnwrapped TransferInfo transfer, TransferProgress.Stage stage, Progress progress) {}

  public record Resharding(
      @JsonUnwrapped ReshardingInfo resharding, String stage, Progress progress) {}

  /** The progress of a transfer or resharding. The amounts may be estimates, or unknown. */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Progress(
      double elapsedSec,
      @Nullable Unit unit,
      @Nullable Long done,
      @Nullable Long total,
      @Nullable Double etaSec) {}

  public enum Unit {
    POINTS,
    BYTES
  }
}
