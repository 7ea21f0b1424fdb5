package io.sampo.storage.segment;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.row.PayloadFile;
import io.sampo.storage.segment.row.RowMetadataFile;

/**
 * Counts the bytes that deleted and overwritten rows occupy in a segment's files. Reads the
 * deletion log incrementally, so each row is measured once. Thread-safe.
 */
final class DeletedBytesCounter {
  private int followed;
  private long bytes;

  /** Returns the bytes of all rows deleted so far, including payloads and vectors. */
  synchronized long of(Segment segment) {
    var log = segment.deleted();
    for (int written = log.written(); followed < written; followed++) {
      try {
        bytes += rowBytes(segment, log.unverifiedRow(followed));
      } catch (StorageException | IndexOutOfBoundsException | InternalError _) {
        // This only plans merges. Damage is reported by whatever depends on the bytes.
        followed = written;
        break;
      }
    }
    return bytes;
  }

  private static long rowBytes(Segment segment, int row) {
    var rows = segment.rows();
    int slots = segment.layout().slots().size();
    long bytes =
        RowMetadataFile.strideBytes(slots) + PayloadFile.storedBytes(rows.payloadLength(row));
    for (int slot = 0; slot < slots; slot++) {
      var vectors = segment.vectors(slot);
      // A dense vector occupies its slot in the file even if the row has no value.
      if (vectors.field().isPlain() || rows.hasVector(row, slot)) {
        bytes += vectors.memory(row).byteSize();
      }
    }
    return bytes;
  }
}
