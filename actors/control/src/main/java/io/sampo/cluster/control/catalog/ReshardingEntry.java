package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running resharding operation in the catalog.
 *
 * @param number the index of the event that started it
 * @param uuid its client-visible id
 * @param peer the first peer that hosts {@code shard}
 * @param shard the lowest shard being added or removed
 * @param key the shard key being resharded; {@code null} with automatic sharding
 * @param up true if shards are added
 * @param since the index of the event that began the current stage
 * @param furtherShards the other shards being added or removed, ascending; {@code null} if none
 */
public record ReshardingEntry(
    long number,
    UUID uuid,
    long peer,
    int shard,
    @Nullable ShardKey key,
    boolean up,
    ReshardingStage stage,
    long since,
    @JsonInclude(Include.NON_NULL) @Nullable List<Integer> furtherShards) {
  /** Returns the shards being added or removed, in ascending order. */
  public List<ShardId> shards() {
    return Stream.concat(Stream.of(shard), Stream.ofNullable(furtherShards).flatMap(List::stream))
        .map(ShardId::new)
        .toList();
  }

  /** Returns true if the shard is being added or removed. */
  public boolean changes(int id) {
    return id == shard || (furtherShards != null && furtherShards.contains(id));
  }

  /** Returns true after an abort, while the copied points are being deleted. */
  public boolean rollsBack() {
    return stage == ReshardingStage.ABORTING;
  }

  /** Describes the resharding for clients. */
  public ReshardingInfo info() {
    return new ReshardingInfo(
        uuid,
        up ? ReshardingInfo.Direction.UP : ReshardingInfo.Direction.DOWN,
        shard,
        peer,
        key,
        furtherShards == null ? null : shards().stream().map(ShardId::value).toList());
  }

  ReshardingEntry at(ReshardingStage next, long index) {
    return new ReshardingEntry(number, uuid, peer, shard, key, up, next, index, furtherShards);
  }

  ReshardingEntry on(long host) {
    return new ReshardingEntry(number, uuid, host, shard, key, up, stage, since, furtherShards);
  }

  /** Formats the operation as Qdrant does in error messages. */
  String shown() {
    return ("ReshardState { uuid: %s, peer_id: %s, shard_id: %d, shard_key: %s, direction: %s,"
            + " stage: %s }")
        .formatted(
            uuid,
            Long.toUnsignedString(peer),
            shard,
            shownKey(),
            up ? "Up" : "Down",
            stage.label());
  }

  /** Formats the operation's key (peer, shard and shard key) as Qdrant does. */
  String formatKey() {
    return "%s/%d/%s".formatted(Long.toUnsignedString(peer), shard, shownKey());
  }

  private String shownKey() {
    return key == null ? "None" : "Some(" + key.shown() + ")";
  }
}
