package io.sampo.storage.index.graph;

import java.lang.foreign.MemorySegment;

/**
 * How similar rows are to a query, by another measure than their links were chosen by. One thread.
 */
public interface Similarity {
  /** Of a row. */
  float score(int row);

  /** What is read to score a row. */
  MemorySegment memory(int row);
}
