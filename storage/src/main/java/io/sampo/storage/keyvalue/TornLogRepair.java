package io.sampo.storage.keyvalue;

import io.sampo.storage.io.Disk;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Repairs a LevelDB log or manifest whose last write was torn by a process crash. LevelDB writes
 * fragments through a zero-filled mapping, treats a partial batch as corruption and fails to open.
 *
 * <p>A batch with no intact batch after it was never acknowledged and can be truncated. Any other
 * defect is corruption and is left alone. The format (see LevelDB's log documentation) is 32 KiB
 * blocks of fragments, each with a little-endian header of masked CRC-32C, length and type. A batch
 * is one full fragment, or a first, middle and last ones.
 */
final class TornLogRepair {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEAD_BYTES = 7;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int CRC_ROTATION = 15;
  private static final int CRC_DELTA = 0xa282_ead8;

  private static final int NOTHING = 0;
  private static final int WHOLE = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;

  private final ByteBuffer log;

  private TornLogRepair(byte[] content) {
    log = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Durably truncates a torn last batch, and returns true if there was one. */
  static boolean repair(Disk disk, Path file) {
    var log = new TornLogRepair(disk.read(file));
    int end = log.endOfWhole();
    if (!log.isTorn(end)) {
      return false;
    }
    try (var open = disk.open(file)) {
      open.truncate(end);
      open.force();
    }
    return true;
  }

  /** Returns the offset up to which the LevelDB log consists of complete batches. */
  private int endOfWhole() {
    int end = 0;
    boolean inBatch = false;
    for (int at = chunkFrom(0); isIntact(at); at = chunkFrom(endOf(at))) {
      int type = typeAt(at);
      boolean begins = type == WHOLE || type == FIRST;
      if (begins == inBatch) {
        break;
      }
      inBatch = type != WHOLE && type != LAST;
      if (!inBatch) {
        end = endOf(at);
      }
    }
    return end;
  }

  /** Returns true if the log has data after offset {@code end}, but no further intact batch. */
  private boolean isTorn(int end) {
    int at = chunkFrom(end);
    if (isUnwritten(at)) {
      return false;
    }
    // The torn batch itself may start with an intact fragment.
    return !batchBegins(isIntact(at) ? endOf(at) : at + 1);
  }

  private boolean isUnwritten(int from) {
    for (int at = from; at < log.limit(); at++) {
      if (log.get(at) != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns true if a batch starts anywhere after {@code from}. Tries every offset, as a damaged
   * header hides the next one's position.
   */
  private boolean batchBegins(int from) {
    for (int at = from; at < log.limit(); at++) {
      if (isIntact(at) && (typeAt(at) == WHOLE || typeAt(at) == FIRST)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the offset where the next fragment can start. This is {@code at}, or the start of the
   * next block if the current block has no room left for a fragment header.
   */
  private static int chunkFrom(int at) {
    return BLOCK_BYTES - at % BLOCK_BYTES < HEAD_BYTES ? blockAfter(at) : at;
  }

  private static int blockAfter(int at) {
    return (at / BLOCK_BYTES + 1) * BLOCK_BYTES;
  }

  private boolean isIntact(int at) {
    if (at + HEAD_BYTES > log.limit() || typeAt(at) == NOTHING || typeAt(at) > LAST) {
      return false;
    }
    int end = endOf(at);
    if (end > Math.min(blockAfter(at), log.limit())) {
      return false;
    }
    var crc = new CRC32C();
    crc.update(log.array(), at + TYPE_AT, end - at - TYPE_AT);
    return Integer.rotateRight((int) crc.getValue(), CRC_ROTATION) + CRC_DELTA == log.getInt(at);
  }

  private int typeAt(int at) {
    return log.get(at + TYPE_AT) & 0xff;
  }

  private int endOf(int at) {
    return at + HEAD_BYTES + (log.getShort(at + LENGTH_AT) & 0xffff);
  }
}
