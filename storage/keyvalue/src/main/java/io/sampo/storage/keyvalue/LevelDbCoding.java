package io.sampo.storage.keyvalue;

import io.sampo.storage.hash.Crc32c;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/** The encodings that all files of LevelDB share. */
final class LevelDbCoding {
  /** The type of a change that has a value. The other type is a delete. */
  static final int PUT = 1;

  private static final int CRC_ROTATION = 15;
  private static final int CRC_DELTA = 0xa282_ead8;

  private LevelDbCoding() {}

  static ByteBuffer wrap(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  static long varint(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = from.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  /** Reads a byte string that begins with its length. */
  static byte[] string(ByteBuffer from) {
    return bytes(from, varint(from));
  }

  static byte[] bytes(ByteBuffer from, long length) {
    Objects.checkFromIndexSize(0, length, from.remaining());
    var bytes = new byte[(int) length];
    from.get(bytes);
    return bytes;
  }

  /** Returns the masked CRC-32C of a range. */
  static int checksum(byte[] bytes, int offset, int length) {
    return Integer.rotateRight(Crc32c.of(bytes, offset, length), CRC_ROTATION) + CRC_DELTA;
  }
}
