package io.sampo.node.cli.load;

import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.PointId;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A Bloom filter of the ids that a load has written. A row whose id is certainly new to the load
 * need not be merged with an earlier row's point, which saves a lookup. Each id sets four bits of
 * one word. Thread-safe.
 */
final class SeenIds {
  /**
   * The filter's largest size, which is 8 MiB. Beyond a few million ids it fills up, which only
   * causes more lookups.
   */
  private static final int MAX_WORDS = 1 << 20;

  private final AtomicLongArray words;

  SeenIds(long rows) {
    words = new AtomicLongArray(Math.clamp(rows, 1, MAX_WORDS));
  }

  /** Adds an id, and returns false only if it is certainly new. */
  boolean add(PointId id) {
    return add(RepeatCounter.hash(id));
  }

  /** Like {@link #add(PointId)}, for the hash of an id. */
  boolean add(long id) {
    long hash = SplitMix64.mix(id + 1);
    // Each shift selects one bit by six bits of the hash, because Java ignores the rest of a
    // shift's distance.
    long bits = (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12)) | (1L << (hash >>> 18));
    int word = (int) ((hash >>> 32) % words.length());
    return (words.getAndAccumulate(word, bits, (old, more) -> old | more) & bits) == bits;
  }
}
