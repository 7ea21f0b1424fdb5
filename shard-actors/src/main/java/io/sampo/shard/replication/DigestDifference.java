package io.sampo.shard.replication;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.PointId;
import java.util.HashMap;
import java.util.Map;

/** The difference of two replicas' hash sums, for each digest bucket in which they differ. */
record DigestDifference(Map<Integer, Long> gaps) {
  static final DigestDifference NONE = new DigestDifference(Map.of());

  /**
   * Returns the buckets that differ by the same amount in both comparisons. In-flight writes also
   * make sums differ, but not by the same amount twice.
   */
  static DigestDifference lasting(Digest own, Digest other, Digest ownLater, Digest otherLater) {
    var gaps = new HashMap<Integer, Long>();
    for (int i = 0; i < Digest.BUCKETS; i++) {
      long before = own.buckets()[i] - other.buckets()[i];
      long later = ownLater.buckets()[i] - otherLater.buckets()[i];
      if (before != 0 && before == later) {
        gaps.put(i, later);
      }
    }
    return new DigestDifference(gaps);
  }

  /** Returns the differing buckets that are new or have changed since {@code earlier}. */
  DigestDifference since(DigestDifference earlier) {
    var changed = new HashMap<>(gaps);
    changed.entrySet().removeAll(earlier.gaps.entrySet());
    return new DigestDifference(changed);
  }

  boolean isNone() {
    return gaps.isEmpty();
  }

  /** Returns true if the point is in a differing bucket. */
  boolean touches(PointId id) {
    return gaps.containsKey(DigestBuilder.bucketOf(id));
  }
}
