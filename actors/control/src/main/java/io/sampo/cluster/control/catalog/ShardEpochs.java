package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The fencing tokens of a shard. Each is the catalog index of the event that raised it, or 0.
 *
 * @param incarnation raised when the shard's content is replaced; data of an earlier incarnation is
 *     never merged into it
 * @param epoch raised whenever a replica claims leadership; replicas reject the ordered writes of
 *     an earlier epoch
 * @param leader the peer that claimed {@code epoch}
 * @param inherited the peers whose replicas were carried over into this incarnation, each with the
 *     earliest incarnation in which its files may have been created
 * @param replaced true if an incarnation has replaced earlier content of this shard
 * @param retired in the first shard of a hash ring, which is never removed: the ring's last removed
 *     shards, oldest first
 * @param migrated likewise, the last shards that were the sources of a resharding
 */
public record ShardEpochs(
    long incarnation,
    long epoch,
    long leader,
    SortedMap<Long, Long> inherited,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean replaced,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RetiredShard> retired,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MigratedShard> migrated) {
  public static final ShardEpochs NONE =
      new ShardEpochs(0, 0, 0, new TreeMap<>(), false, List.of(), List.of());

  public ShardEpochs {
    inherited =
        Collections.unmodifiableSortedMap(
            inherited == null ? new TreeMap<>() : new TreeMap<>(inherited));
    retired = retired == null ? List.of() : List.copyOf(retired);
    migrated = migrated == null ? List.of() : List.copyOf(migrated);
  }

  /** Returns the earliest incarnation whose files on this peer still hold the shard's data. */
  public long minIncarnation(PeerId peer) {
    return inherited.getOrDefault(peer.value(), incarnation);
  }

  ShardEpochs withLeader(long peer, long claimed) {
    return new ShardEpochs(incarnation, claimed, peer, inherited, replaced, retired, migrated);
  }

  ShardEpochs withIncarnation(long raised, Map<Long, Long> carriedOver, boolean isAdded) {
    return new ShardEpochs(
        raised,
        epoch,
        leader,
        new TreeMap<>(carriedOver),
        incarnation > 0 || !isAdded,
        retired,
        migrated);
  }

  ShardEpochs withRetired(List<RetiredShard> more) {
    var all = append(retired, more, RetiredShard.MAX_REMEMBERED);
    return new ShardEpochs(incarnation, epoch, leader, inherited, replaced, all, migrated);
  }

  ShardEpochs withMigrated(List<MigratedShard> more) {
    var all = append(migrated, more, MigratedShard.MAX_REMEMBERED);
    return new ShardEpochs(incarnation, epoch, leader, inherited, replaced, retired, all);
  }

  private static <T> List<T> append(List<T> old, List<T> more, int max) {
    return Stream.concat(old.stream(), more.stream())
        .skip(Math.max(0, old.size() + more.size() - max))
        .toList();
  }
}
