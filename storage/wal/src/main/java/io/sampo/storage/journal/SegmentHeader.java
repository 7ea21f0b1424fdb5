package io.sampo.storage.journal;

import io.sampo.storage.hash.Crc32c;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The header of a WAL segment file, little-endian: CRC32C of the rest (4 bytes), "SAMPOLOG" (8),
 * format version (4), segment number (4), zero padding.
 */
final class SegmentHeader {
  private SegmentHeader() {}

  static final int BYTES = 32;
  private static final long MAGIC = 0x474F_4C4F_504D_4153L;
  private static final int VERSION = 1;

  static ByteBuffer of(int segment) {
    var header = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    header.putLong(4, MAGIC).putInt(12, VERSION).putInt(16, segment);
    return header.putInt(0, checksum(header));
  }

  /** Validates the header. Returns the defect, or {@code null} if it is intact. */
  static @Nullable String problem(ByteBuffer file, int segment) {
    if (file.getLong(4) != MAGIC || file.getInt(0) != checksum(file)) {
      return "invalid WAL segment header";
    }
    if (file.getInt(12) != VERSION) {
      return "log format %d is not known to this build".formatted(file.getInt(12));
    }
    if (file.getInt(16) != segment) {
      return "the header belongs to WAL segment %d".formatted(file.getInt(16));
    }
    return null;
  }

  /** Returns true for an intact header that a later release wrote. */
  static boolean isOfUnknownFormat(ByteBuffer file) {
    return file.getInt(0) == checksum(file) && file.getInt(12) != VERSION;
  }

  private static int checksum(ByteBuffer file) {
    return Crc32c.of(file.slice(4, BYTES - 4));
  }
}
