package io.sampo.storage.index.field;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.LongStream;

/** Disjoint ranges of the keys of a {@link NumberIndex}, ascending. Both bounds are inclusive. */
record KeyRanges(long[] lows, long[] highs) {
  static KeyRanges between(long low, long high) {
    return new KeyRanges(new long[] {low}, new long[] {high});
  }

  static KeyRanges of(Set<Long> keys) {
    long[] sorted = keys.stream().mapToLong(Long::longValue).toArray();
    Arrays.sort(sorted);
    return new KeyRanges(sorted, sorted);
  }

  static KeyRanges except(Set<Long> keys) {
    var lows = LongStream.builder();
    var highs = LongStream.builder();
    long low = Long.MIN_VALUE;
    for (long key : of(keys).lows) {
      if (key > low) {
        lows.add(low);
        highs.add(key - 1);
      }
      low = key + 1;
    }
    if (!keys.contains(Long.MAX_VALUE)) {
      lows.add(low);
      highs.add(Long.MAX_VALUE);
    }
    return new KeyRanges(lows.build().toArray(), highs.build().toArray());
  }

  int size() {
    return lows.length;
  }

  boolean contains(long key) {
    int found = Arrays.binarySearch(lows, key);
    int range = found >= 0 ? found : -found - 2;
    return range >= 0 && key <= highs[range];
  }
}
