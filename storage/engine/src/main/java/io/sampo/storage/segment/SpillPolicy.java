package io.sampo.storage.segment;

/** Decides whether moving a segment's indexes to files is worth it. Thread-safe. */
public final class SpillPolicy {
  /** The smallest gain that justifies new files. */
  private static final long MIN_BYTES = 16 << 10;

  /** Heap of an empty payload index in the next appendable segment, rounded up. */
  private static final long EMPTY_INDEX_BYTES = 4 << 10;

  private SpillPolicy() {}

  /** Estimates the budget that sealing and spilling would free, or returns 0 if that is little. */
  public static long spillableBytes(Segment segment) {
    long bytes =
        segment.idTableBytes()
            + segment.indexes().heapBytes()
            + segment.updates().indexes().heapBytes()
            + segment.sparseVectors().mapToLong(SparseFieldStorage::heapBytes).sum();
    if (!segment.isSealed()) {
      bytes -=
          ShardHeapOverhead.ofSegment(segment.layout().slots())
              + EMPTY_INDEX_BYTES * segment.indexes().schemas().size();
    }
    return bytes < MIN_BYTES ? 0 : bytes;
  }

  /**
   * Returns true if an index was denied memory and should be built as a file. A tiny appendable
   * segment is not sealed for that, or a node without any room would seal one per write.
   */
  public static boolean needsFiles(Segment segment) {
    return (segment.indexes().isDeniedMemory()
            || segment.sparseVectors().anyMatch(SparseFieldStorage::isDeniedMemory))
        && (segment.isSealed() || segment.diskBytes() >= MIN_BYTES);
  }
}
