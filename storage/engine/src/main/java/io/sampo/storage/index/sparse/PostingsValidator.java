package io.sampo.storage.index.sparse;

import static io.sampo.storage.index.sparse.PostingsFile.ENTRY;
import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import java.lang.foreign.MemorySegment;

/** Validates a {@link PostingsFile} from a snapshot or another node. */
public final class PostingsValidator {
  private static final int TRAILER_BYTES = 2 * Integer.BYTES;

  private PostingsValidator() {}

  /** Returns true if every posting list is within the file, sorted, and refers to existing rows. */
  public static boolean isValid(MemorySegment file, int rows, WeightEncoding encoding) {
    long end = file.byteSize() - TRAILER_BYTES;
    long directory = end < 0 ? -1 : end - Integer.toUnsignedLong(file.get(INT, end)) * ENTRY;
    if (directory < 0) {
      return false;
    }
    for (long entry = directory; entry < end; entry += ENTRY) {
      long count = Integer.toUnsignedLong(file.get(INT, entry + Integer.BYTES));
      long start = file.get(LONG, entry + Long.BYTES);
      if (start < 0
          || start > directory - encoding.listBytes(count)
          || !ascends(file.asSlice(start, count * Integer.BYTES), rows)) {
        return false;
      }
    }
    return true;
  }

  private static boolean ascends(MemorySegment list, int rows) {
    int previous = 0;
    for (long at = 0; at < list.byteSize(); at += Integer.BYTES) {
      int row = list.get(INT, at);
      if (row < previous || row >= rows) {
        return false;
      }
      previous = row;
    }
    return true;
  }
}
