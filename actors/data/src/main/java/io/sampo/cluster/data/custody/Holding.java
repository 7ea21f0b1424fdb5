package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.data.incarnation.ReplicaContent;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Map;

/**
 * A peer's statement of what it has of a shard. A peer that cannot tell gives none. The field names
 * are part of the peer protocol.
 *
 * @param isRolledBack true if its replica is {@linkplain ArrivalFence rolled back}
 * @param writers the operations of all its copies of the shard, wherever they are, unless they are
 *     superseded
 */
record Holding(boolean isRolledBack, List<ReplicaContent.Writer> writers) {

  static Holding of(boolean isRolledBack, VersionVector operations) {
    return new Holding(isRolledBack, ReplicaContent.Writer.of(operations));
  }

  /** Returns true if the shard has in-sync replicas, and each has said that it is rolled back. */
  static boolean isLost(CollectionEntry entry, ShardId shard, Map<PeerId, Holding> heard) {
    var inSync = entry.holders(shard, IncarnationRules::isInSync).toList();
    return !inSync.isEmpty()
        && inSync.stream().map(heard::get).allMatch(one -> one != null && one.isRolledBack);
  }

  /**
   * Returns true if every member has responded, and none has an operation that a copy lacks. Any
   * member may have kept a copy, which the catalog does not list.
   */
  static boolean isNewest(VersionVector copy, List<PeerId> members, Map<PeerId, Holding> heard) {
    return members.stream()
        .map(heard::get)
        .allMatch(one -> one != null && copy.covers(ReplicaContent.Writer.sum(one.writers)));
  }
}
