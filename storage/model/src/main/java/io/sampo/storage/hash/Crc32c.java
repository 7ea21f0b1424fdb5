package io.sampo.storage.hash;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** CRC-32C checksums of bytes that are in memory as a whole. */
public final class Crc32c {
  private Crc32c() {}

  public static int of(byte[] bytes) {
    return of(bytes, 0, bytes.length);
  }

  public static int of(byte[] bytes, int offset, int length) {
    var crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Consumes the buffer's remaining bytes. */
  public static int of(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
