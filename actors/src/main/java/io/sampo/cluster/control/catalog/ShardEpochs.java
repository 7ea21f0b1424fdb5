package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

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
 */
public record ShardEpochs(
    long incarnation, long epoch, long leader, SortedMap<Long, Long> inherited) {
  public static final ShardEpochs NONE = new ShardEpochs(0, 0, 0);

  public ShardEpochs {
    inherited =
        Collections.unmodifiableSortedMap(
            inherited == null ? new TreeMap<>() : new TreeMap<>(inherited));
  }

  public ShardEpochs(long incarnation, long epoch, long leader) {
    this(incarnation, epoch, leader, new TreeMap<>());
  }

  /** Returns the earliest incarnation whose files on this peer still hold the shard's data. */
  public long minIncarnation(PeerId peer) {
    return inherited.getOrDefault(peer.value(), incarnation);
  }

  ShardEpochs withLeader(long peer, long claimed) {
    return new ShardEpochs(incarnation, claimed, peer, inherited);
  }

  ShardEpochs withIncarnation(long raised, Map<Long, Long> carriedOver) {
    return new ShardEpochs(raised, epoch, leader, new TreeMap<>(carriedOver));
  }
}
