package io.sampo.node.cli.load;

import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.PointId;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A Bloom filter of the ids of one load, which spares new points a lookup. Each id sets four bits
 * of one word. Thread-safe.
 */
final class SeenIds {
  /** 8 MiB. Beyond some million ids, more and more new ones are looked up. */
  private static final int MAX_WORDS = 1 << 20;

  private final AtomicLongArray words;

  SeenIds(long rows) {
    words = new AtomicLongArray(Math.clamp(rows, 1, MAX_WORDS));
  }

  /** Adds an id, and returns false only if it is certainly new. */
  boolean add(PointId id) {
    long hash = SplitMix64.mix(RepeatCounter.hash(id) + 1);
    // A shift uses the lowest six bits of its distance.
    long bits = (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12)) | (1L << (hash >>> 18));
    int word = (int) ((hash >>> 32) % words.length());
    return (words.getAndAccumulate(word, bits, (old, more) -> old | more) & bits) == bits;
  }
}
