package io.sampo.shard.replication;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.PointId;
import java.util.HashMap;
import java.util.Map;

/**
 * Where the contents of two replicas differ, by the buckets of their digests. Pure.
 *
 * @param gaps by how much the sums of buckets differ, by their numbers
 */
record Discrepancy(Map<Integer, Long> gaps) {
  static final Discrepancy NONE = new Discrepancy(Map.of());

  /**
   * What both comparisons show in the same way. Writes go on meanwhile and reach one replica before
   * the other; but they change a sum of hashes, so what differs by the very same amount twice does
   * not come from them.
   */
  static Discrepancy lasting(Digest own, Digest other, Digest ownLater, Digest otherLater) {
    var gaps = new HashMap<Integer, Long>();
    for (int i = 0; i < Digest.BUCKETS; i++) {
      long before = own.buckets()[i] - other.buckets()[i];
      long later = ownLater.buckets()[i] - otherLater.buckets()[i];
      if (before != 0 && before == later) {
        gaps.put(i, later);
      }
    }
    return new Discrepancy(gaps);
  }

  /** Without the buckets that differ just as they did then. */
  Discrepancy since(Discrepancy earlier) {
    var changed = new HashMap<>(gaps);
    changed.entrySet().removeAll(earlier.gaps.entrySet());
    return new Discrepancy(changed);
  }

  boolean isNone() {
    return gaps.isEmpty();
  }

  /** Whether that point may be what differs. */
  boolean touches(PointId id) {
    return gaps.containsKey(DigestBuilder.bucketOf(id));
  }
}
