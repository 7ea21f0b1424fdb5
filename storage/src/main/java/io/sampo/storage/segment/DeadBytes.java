package io.sampo.storage.segment;

/**
 * The bytes that deleted and overwritten rows take in a segment's files. Follows the log of ended
 * rows, so each row is measured once. Thread-safe.
 */
final class DeadBytes {
  private int followed;
  private long bytes;

  /** Bytes of the rows that have ended so far, with their payloads and vectors. */
  synchronized long of(Segment segment) {
    var log = segment.deleted();
    for (int written = log.written(); followed < written; followed++) {
      bytes += rowBytes(segment, log.endedRow(followed));
    }
    return bytes;
  }

  private static long rowBytes(Segment segment, int row) {
    var rows = segment.rows();
    int slots = segment.layout().slots().size();
    long bytes = RowFile.strideBytes(slots) + PayloadFile.storedBytes(rows.payloadLength(row));
    for (int slot = 0; slot < slots; slot++) {
      var vectors = segment.vectors(slot);
      // A dense vector has its place in the file even where a row lacks it.
      if (vectors.field().isPlain() || rows.hasVector(row, slot)) {
        bytes += vectors.memory(row).byteSize();
      }
    }
    return bytes;
  }
}
