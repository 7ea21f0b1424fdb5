package io.sampo.storage.keyvalue;

import io.sampo.storage.io.StorageException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Reads the records of a LevelDB log or manifest. The format is 32 KiB blocks of fragments, each
 * with a header of checksum, length and type. A record is one whole fragment, or a first, middle
 * and last ones.
 */
final class LevelDbLog {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEAD_BYTES = 7;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;

  private static final int WHOLE = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;

  private final byte[] content;
  private final ByteBuffer log;

  private LevelDbLog(byte[] content) {
    this.content = content;
    log = LevelDbCoding.wrap(content);
  }

  /**
   * Visits the records before the first defect, and returns the offset of their end. A defect that
   * an intact record follows is damage. Any other may also be a write that a crash has torn.
   */
  static int read(Path file, byte[] content, Consumer<ByteBuffer> records) {
    var log = new LevelDbLog(content);
    int end = log.visit(records);
    if (log.hasRecordAfter(end)) {
      throw StorageException.corrupt(file, end, "a record does not match its checksum");
    }
    return end;
  }

  private int visit(Consumer<ByteBuffer> records) {
    var record = new ByteArrayOutputStream();
    int end = 0;
    boolean isInRecord = false;
    for (int at = 0; isIntact(at) && begins(at) != isInRecord; at = fragmentFrom(endOf(at))) {
      record.write(content, at + HEAD_BYTES, endOf(at) - at - HEAD_BYTES);
      isInRecord = typeAt(at) != WHOLE && typeAt(at) != LAST;
      if (!isInRecord) {
        records.accept(LevelDbCoding.wrap(record.toByteArray()));
        record.reset();
        end = endOf(at);
      }
    }
    return end;
  }

  /** Tries every offset, because a damaged header hides the position of the next one. */
  private boolean hasRecordAfter(int end) {
    int first = fragmentFrom(end);
    // A torn record may itself start with an intact fragment.
    for (int at = isIntact(first) ? endOf(first) : first + 1; at < log.limit(); at++) {
      if (isIntact(at) && begins(at)) {
        return true;
      }
    }
    return false;
  }

  /** Skips the end of a block if that has no room for a header. */
  private static int fragmentFrom(int at) {
    return blockAfter(at) - at < HEAD_BYTES ? blockAfter(at) : at;
  }

  private static int blockAfter(int at) {
    return (at / BLOCK_BYTES + 1) * BLOCK_BYTES;
  }

  private boolean isIntact(int at) {
    return at + HEAD_BYTES <= log.limit()
        && typeAt(at) >= WHOLE
        && typeAt(at) <= LAST
        && endOf(at) <= Math.min(blockAfter(at), log.limit())
        && LevelDbCoding.checksum(content, at + TYPE_AT, endOf(at) - at - TYPE_AT)
            == log.getInt(at);
  }

  private boolean begins(int at) {
    return typeAt(at) == WHOLE || typeAt(at) == FIRST;
  }

  private int typeAt(int at) {
    return log.get(at + TYPE_AT);
  }

  private int endOf(int at) {
    return at + HEAD_BYTES + Short.toUnsignedInt(log.getShort(at + LENGTH_AT));
  }
}
