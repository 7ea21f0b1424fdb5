package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.ShardKey;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A running resharding operation in the catalog.
 *
 * @param number the index of the event that started it
 * @param uuid its client-visible id
 * @param peer the first peer that hosts the shard
 * @param shard the shard being added or removed
 * @param key the shard key being resharded; {@code null} with automatic sharding
 * @param up true if the shard is added
 * @param since the index of the event that began the current stage
 */
public record ReshardingEntry(
    long number,
    UUID uuid,
    long peer,
    int shard,
    @Nullable ShardKey key,
    boolean up,
    ReshardingStage stage,
    long since) {
  ReshardingEntry at(ReshardingStage next, long index) {
    return new ReshardingEntry(number, uuid, peer, shard, key, up, next, index);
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
  String shownKeyed() {
    return "%s/%d/%s".formatted(Long.toUnsignedString(peer), shard, shownKey());
  }

  private String shownKey() {
    return key == null ? "None" : "Some(" + key.shown() + ")";
  }
}
