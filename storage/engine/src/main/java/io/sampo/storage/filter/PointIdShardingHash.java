package io.sampo.storage.filter;

import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.PointId;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The hash that assigns points to shards: SipHash-2-4 of an id's type and bytes, with the sign bit
 * flipped so that signed order is ring order. It must never change.
 */
public final class PointIdShardingHash {
  private PointIdShardingHash() {}

  /** Returns a point's position on the hash ring. */
  public static long of(PointId id) {
    long hash =
        switch (id) {
          case PointId.Num(var value) -> SipHash.of(0, value);
          case PointId.Uuid(var high, var low) ->
              SipHash.of(1, 16, Long.reverseBytes(high), Long.reverseBytes(low));
        };
    return hash ^ Long.MIN_VALUE;
  }

  /** Returns true if the hash ring position {@code place} is in one of the ranges. */
  public static boolean isIn(long place, Condition.HashIn ranges) {
    int found = Arrays.binarySearch(ranges.bounds(), place);
    int below = found >= 0 ? found : -found - 1;
    return (below & 1) == 1 != ranges.fromLowest();
  }

  /** Returns the intersection of two sets of ranges. */
  public static Condition.HashIn both(Condition.HashIn one, Condition.HashIn other) {
    LongPredicate isInside = place -> isIn(place, one) && isIn(place, other);
    var bounds =
        LongStream.concat(Arrays.stream(one.bounds()), Arrays.stream(other.bounds()))
            .filter(bound -> isInside.test(bound) != isInside.test(bound + 1))
            .distinct()
            .sorted()
            .toArray();
    return new Condition.HashIn(one.fromLowest() && other.fromLowest(), bounds);
  }
}
