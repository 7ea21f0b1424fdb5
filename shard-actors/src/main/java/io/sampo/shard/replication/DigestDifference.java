package io.sampo.shard.replication;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.PointId;
import java.util.HashMap;
import java.util.Map;

/**
 * Describes where two replicas' contents differ. A digest splits the points into buckets and sums
 * their hashes per bucket. This record maps each mismatched bucket to the difference between the
 * two sums.
 */
record DigestDifference(Map<Integer, Long> gaps) {
  static final DigestDifference NONE = new DigestDifference(Map.of());

  /**
   * Compares two replicas' digests taken at two different times, and returns the buckets whose
   * mismatch has not changed. This filters out temporary mismatches caused by in-flight writes.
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

  /** Returns true if the point hashes to a digest bucket in which the replicas differ. */
  boolean touches(PointId id) {
    return gaps.containsKey(DigestBuilder.bucketOf(id));
  }
}
