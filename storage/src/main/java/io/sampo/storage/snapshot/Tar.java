package io.sampo.storage.snapshot;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes and decodes POSIX.1-1988 (ustar) tar headers, with GNU tar's binary sizes from 8 GiB.
 * Supports regular files only. Owner and time are omitted, so equal files give equal archives.
 */
final class Tar {
  static final int BLOCK = 512;

  private static final int NAME_BYTES = 100;
  private static final int MODE_AT = 100;
  private static final int SIZE_AT = 124;
  private static final int SIZE_BYTES = 12;
  private static final int CHECKSUM_AT = 148;
  private static final int CHECKSUM_BYTES = 8;
  private static final int TYPE_AT = 156;
  private static final int MAGIC_AT = 257;

  /** Smallest size that does not fit in eleven octal digits. */
  private static final long LARGE = 1L << 33;

  private static final byte BINARY = (byte) 0x80;

  private Tar() {}

  /** The name and length of an archived file. */
  record Entry(String name, long lengthBytes) {
    /** Returns the number of zeros that pad the file's last block. */
    int padding() {
      return (int) (-lengthBytes & (BLOCK - 1));
    }
  }

  /** Thrown for a header that is corrupt or does not describe a regular file. */
  static final class BadHeader extends Exception {
    private static final long serialVersionUID = 1L;

    BadHeader(String why) {
      super(why);
    }
  }

  static byte[] header(Entry entry) {
    var header = new byte[BLOCK];
    var name = entry.name().getBytes(StandardCharsets.UTF_8);
    if (name.length > NAME_BYTES) {
      throw new IllegalArgumentException("too long for an archive: " + entry.name());
    }
    System.arraycopy(name, 0, header, 0, name.length);
    put(header, MODE_AT, "0000644\0" + "0000000\0" + "0000000\0");
    if (entry.lengthBytes() < LARGE) {
      put(header, SIZE_AT, "%011o\0".formatted(entry.lengthBytes()));
    } else {
      var size = BigInteger.valueOf(entry.lengthBytes()).toByteArray();
      System.arraycopy(size, 0, header, SIZE_AT + SIZE_BYTES - size.length, size.length);
      header[SIZE_AT] = BINARY;
    }
    put(header, SIZE_AT + SIZE_BYTES, "%011o\0".formatted(0));
    put(header, TYPE_AT, "0");
    put(header, MAGIC_AT, "ustar\0" + "00");
    put(header, CHECKSUM_AT, "%06o\0 ".formatted(checksum(header)));
    return header;
  }

  private static void put(byte[] header, int at, String text) {
    var bytes = text.getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(bytes, 0, header, at, bytes.length);
  }

  /** Returns the sum of all header bytes, counting the checksum field as spaces. */
  private static int checksum(byte[] header) {
    int sum = ' ' * CHECKSUM_BYTES;
    for (int i = 0; i < BLOCK; i++) {
      if (i < CHECKSUM_AT || i >= CHECKSUM_AT + CHECKSUM_BYTES) {
        sum += header[i] & 0xFF;
      }
    }
    return sum;
  }

  /** Returns true if the block is all zeros, which marks the end of the archive. */
  static boolean isEnd(byte[] block) {
    for (byte value : block) {
      if (value != 0) {
        return false;
      }
    }
    return true;
  }

  static Entry entry(byte[] header) throws BadHeader {
    if (octal(header, CHECKSUM_AT, CHECKSUM_BYTES) != checksum(header)) {
      throw new BadHeader("it is no tar archive, or a damaged one");
    }
    if (header[TYPE_AT] != '0' && header[TYPE_AT] != 0) {
      throw new BadHeader("it holds something else than files");
    }
    return new Entry(name(header), size(header));
  }

  static String name(byte[] header) {
    return text(header, 0, NAME_BYTES);
  }

  private static long size(byte[] header) throws BadHeader {
    if (header[SIZE_AT] != BINARY) {
      return octal(header, SIZE_AT, SIZE_BYTES);
    }
    var size = new BigInteger(Arrays.copyOfRange(header, SIZE_AT + 1, SIZE_AT + SIZE_BYTES));
    if (size.signum() < 0 || size.bitLength() >= Long.SIZE) {
      throw new BadHeader("the size of a file in it makes no sense");
    }
    return size.longValue();
  }

  private static long octal(byte[] header, int at, int length) throws BadHeader {
    try {
      return Long.parseUnsignedLong(text(header, at, length).strip(), 8);
    } catch (NumberFormatException _) {
      throw new BadHeader("it is no tar archive, or a damaged one");
    }
  }

  private static String text(byte[] header, int at, int length) {
    int end = at;
    while (end < at + length && header[end] != 0) {
      end++;
    }
    return new String(header, at, end - at, StandardCharsets.UTF_8);
  }
}
