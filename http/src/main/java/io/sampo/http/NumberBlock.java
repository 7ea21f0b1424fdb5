package io.sampo.http;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apache.pekko.util.ByteString;

/**
 * Writes a deflate block (RFC 1951 §3.2.7) without matches, in a constant Huffman code that suits
 * decimal numbers. Any other byte takes 11 bits.
 */
final class NumberBlock {
  private static final int END_OF_BLOCK = 256;
  private static final int MAX_BITS = 11;
  private static final int MAX_OVERHEAD_BYTES = 64;

  /** The lengths of the codes. Twelve unused symbols complete the code, as decoders require. */
  private static final int[] LENGTHS = new int[END_OF_BLOCK + 1 + 12];

  static {
    Arrays.fill(LENGTHS, MAX_BITS);
    "123456789-.,".chars().forEach(symbol -> LENGTHS[symbol] = 4);
    LENGTHS['0'] = 3;
  }

  private static final int[] CODES = canonicalCodes(LENGTHS);

  /** The header's own code for the lengths 1, 3, 4 and 11, and the order in which it lists all. */
  private static final int[] HEADER_LENGTHS = {
    0, 3, 0, 3, 2, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0
  };

  private static final int[] HEADER_ORDER = {
    16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15
  };
  private static final int[] HEADER_CODES = canonicalCodes(HEADER_LENGTHS);

  private final ByteBuffer out;
  private int written;
  private long pending;
  private int pendingBits;

  private NumberBlock(int length) {
    int capacity = MAX_OVERHEAD_BYTES + length * MAX_BITS / Byte.SIZE;
    out = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the codes of §3.2.2, each with its first bit lowest. */
  private static int[] canonicalCodes(int[] lengths) {
    var codes = new int[lengths.length];
    for (int length = 1, next = 0; length <= MAX_BITS; length++, next *= 2) {
      for (int symbol = 0; symbol < lengths.length; symbol++) {
        if (lengths[symbol] == length) {
          codes[symbol] = Integer.reverse(next++) >>> (Integer.SIZE - length);
        }
      }
    }
    return codes;
  }

  /** Returns the block of {@code text[from..to)}, and an empty stored block that ends at a byte. */
  static ByteString of(byte[] text, int from, int to) {
    var block = new NumberBlock(to - from);
    block.writeHeader();
    block.writeText(text, from, to);
    block.write(CODES[END_OF_BLOCK], LENGTHS[END_OF_BLOCK] + 3);
    block.write(0, -block.pendingBits & 7);
    block.write(0xFFFF_0000L, Integer.SIZE);
    return ByteString.fromArray(block.out.array(), 0, block.written);
  }

  private void writeHeader() {
    write(0b100, 3); // not the last block, and with a code of its own
    write(LENGTHS.length - 257, 5);
    write(1, 5); // two unused distances, with one bit each
    write(HEADER_ORDER.length - 4, 4);
    for (int symbol : HEADER_ORDER) {
      write(HEADER_LENGTHS[symbol], 3);
    }
    for (int i = 0; i < LENGTHS.length + 2; i++) {
      int length = i < LENGTHS.length ? LENGTHS[i] : 1;
      write(HEADER_CODES[length], HEADER_LENGTHS[length]);
    }
  }

  private void writeText(byte[] text, int from, int to) {
    int at = from;
    for (; at + 4 <= to; at += 4) {
      long bits = 0;
      int count = 0;
      for (int i = 0; i < 4; i++) {
        bits |= (long) CODES[text[at + i] & 0xFF] << count;
        count += LENGTHS[text[at + i] & 0xFF];
      }
      write(bits, count);
    }
    for (; at < to; at++) {
      write(CODES[text[at] & 0xFF], LENGTHS[text[at] & 0xFF]);
    }
  }

  /** Appends up to 56 bits, the lowest first. */
  private void write(long bits, int count) {
    long all = pending | bits << pendingBits;
    int allBits = pendingBits + count;
    out.putLong(written, all);
    written += allBits >>> 3;
    pending = all >>> (allBits & -Byte.SIZE);
    pendingBits = allBits & 7;
  }
}
