package io.sampo.storage.memory;

/**
 * How much of a segment the page cache holds. Each level includes those before it. They are ordered
 * by the disk reads that a byte of memory saves.
 */
public enum CacheLevel {
  NONE,
  /** The 1-bit codes, which a search can scan. */
  CODES,
  /** The indexes of ids, payloads and sparse vectors. */
  INDEXES,
  /** The links of the graphs, with which a search visits only some of the codes. */
  LINKS,
  /** The finer codes, which leave few candidates to rescore. */
  RANKING,
  /** The ids and versions of the points. */
  ROWS,
  VECTORS,
  /** The payloads, and so everything. */
  ALL,
  /** Also faster copies of the graphs, if the segment is busy and all others have all they need. */
  INLINE;

  public boolean includes(CacheLevel other) {
    return compareTo(other) >= 0;
  }
}
