package io.sampo.http;

import static io.sampo.http.HuffmanCode.bits;
import static io.sampo.http.HuffmanCode.length;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apache.pekko.util.ByteString;

/**
 * Writes ranges of an array as deflate blocks (RFC 1951 §3.2.7), for speed before size. Text is
 * searched for long matches only, and numbers are not searched. Not thread-safe.
 */
final class DeflateEncoder {
  /** A shorter run of numbers does not pay for the headers of two more blocks. */
  static final int MIN_NUMBER_BYTES = 2 << 10;

  private static final int MAX_OVERHEAD_BYTES = 192;
  private static final int END_OF_BLOCK = 256;
  private static final int MAX_DISTANCE = 32 << 10;
  private static final int HASH_BITS = 13;

  /** Shorter matches save few bits, and finding them takes most of zlib's time. */
  private static final int MIN_MATCH = 6;

  /** One less than the format allows, because that length has a symbol outside the pattern. */
  private static final int MAX_MATCH = 257;

  /** The longest code, so that four fit in one write. */
  private static final int MAX_BITS = 14;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int[] NUMBERS = numberCode();

  private final byte[] text;

  /** The last position of each hash of {@link #MIN_MATCH} bytes. */
  private final int[] positions = new int[1 << HASH_BITS];

  /** The position, length and distance of each match in the current block. */
  private int[] matches = new int[3 * 256];

  private final byte[] out;
  private int written;
  private long pending;
  private int pendingBits;

  DeflateEncoder(byte[] text) {
    this.text = text;
    out = new byte[MAX_OVERHEAD_BYTES + 2 * text.length]; // the slack holds further headers
  }

  /** Returns a code with the frequencies of printed floats. Any other byte takes about 12 bits. */
  private static int[] numberCode() {
    var counts = new int[END_OF_BLOCK + 1];
    Arrays.fill(counts, 1);
    "000000,,,...-112233445566778899".chars().forEach(symbol -> counts[symbol] += 150);
    return HuffmanCode.of(counts, MAX_BITS);
  }

  /** Adds the next range, of at least {@link #MIN_NUMBER_BYTES}, in a constant code for numbers. */
  void addNumbers(int from, int to) {
    writeHeader(NUMBERS, /* distances= */ HuffmanCode.of(new int[2], MAX_BITS));
    writeLiterals(from, to, NUMBERS);
    write(NUMBERS[END_OF_BLOCK]);
  }

  /** Returns the blocks, and an empty stored one that ends at a byte. */
  ByteString finish() {
    write(0, 3 + (-(pendingBits + 3) & 7)); // its type, and padding
    write(0xFFFF_0000L, Integer.SIZE);
    return ByteString.fromArray(out, 0, written);
  }

  /** Adds the next range with matches, and with codes for its own symbols. */
  void addText(int from, int to) {
    if (from == to) {
      return;
    }
    var literalCounts = new int[END_OF_BLOCK + 1 + rangeOf(MAX_MATCH - 3, 2) + 1];
    var distanceCounts = new int[rangeOf(MAX_DISTANCE - 1, 1) + 1];
    int end = findMatches(from, to, literalCounts, distanceCounts);
    literalCounts[END_OF_BLOCK] = 1;
    var literals = HuffmanCode.of(literalCounts, MAX_BITS);
    var distances = HuffmanCode.of(distanceCounts, MAX_BITS);
    writeHeader(literals, distances);
    int done = from;
    for (int i = 0; i < end; i += 3) {
      writeLiterals(done, matches[i], literals);
      writeRange(literals, END_OF_BLOCK + 1, matches[i + 1] - 3, 2);
      writeRange(distances, 0, matches[i + 2] - 1, 1);
      done = matches[i] + matches[i + 1];
    }
    writeLiterals(done, to, literals);
    write(literals[END_OF_BLOCK]);
  }

  /** Fills {@link #matches} and returns its end. The steps grow while nothing matches. */
  private int findMatches(int from, int to, int[] literalCounts, int[] distanceCounts) {
    int end = 0;
    int done = from;
    for (int at = Math.max(from, 1); at <= to - Long.BYTES; ) {
      long start = startAt(at);
      int slot = (int) ((start * 0x9E37_79B9_7F4A_7C15L) >>> (Long.SIZE - HASH_BITS));
      int earlier = positions[slot];
      positions[slot] = at;
      if (start != startAt(earlier) || at - earlier > MAX_DISTANCE) {
        at += 1 + ((at - done) >> 5);
        continue;
      }
      int most = Math.min(MAX_MATCH, to - at);
      int equal = Arrays.mismatch(text, at, at + most, text, earlier, earlier + most);
      int length = equal < 0 ? most : equal;
      matches = end < matches.length ? matches : Arrays.copyOf(matches, 4 * end);
      matches[end++] = at;
      matches[end++] = length;
      matches[end++] = at - earlier;
      count(done, at, literalCounts);
      literalCounts[END_OF_BLOCK + 1 + rangeOf(length - 3, 2)]++;
      distanceCounts[rangeOf(at - earlier - 1, 1)]++;
      at += length;
      done = at;
    }
    count(done, to, literalCounts);
    return end;
  }

  private long startAt(int at) {
    return (long) LONGS.get(text, at) << (Long.SIZE - Byte.SIZE * MIN_MATCH);
  }

  private void count(int from, int to, int[] counts) {
    for (int at = from; at < to; at++) {
      counts[text[at] & 0xFF]++;
    }
  }

  /** Lengths and distances fall into ranges, by their highest bit and {@code precision} more. */
  private static int rangeOf(int value, int precision) {
    int extra = extraBits(value, precision);
    return (extra << precision) + (value >> extra);
  }

  private static int extraBits(int value, int precision) {
    return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value >> precision | 1);
  }

  private void writeRange(int[] code, int firstSymbol, int value, int precision) {
    int entry = code[firstSymbol + rangeOf(value, precision)];
    int extra = extraBits(value, precision);
    write(bits(entry) | (value & ((1L << extra) - 1)) << length(entry), length(entry) + extra);
  }

  /** Lists the length of each code in four bits, since a code for the lengths gains few bytes. */
  private void writeHeader(int[] literals, int[] distances) {
    write(0b100, 3); // not the last block, and with codes of its own
    write(literals.length - 257, 5);
    write(distances.length - 1, 5);
    write(19 - 4, 4 + 3 * 3); // all 19 symbols for lengths, of which the three repeats are unused
    write(0x9249_2492_4924L, 16 * 3); // sixteen times 4
    for (var code : new int[][] {literals, distances}) {
      for (int entry : code) {
        write(Integer.reverse(length(entry)) >>> (Integer.SIZE - 4), 4);
      }
    }
  }

  private void writeLiterals(int from, int to, int[] code) {
    int at = from;
    for (; at < to - 3; at += 4) {
      int a = code[text[at] & 0xFF];
      int b = code[text[at + 1] & 0xFF];
      int c = code[text[at + 2] & 0xFF];
      int d = code[text[at + 3] & 0xFF];
      // A shift uses only the lowest bits of an entry, which are its length.
      write(((bits(d) << c | bits(c)) << b | bits(b)) << a | bits(a), length(a + b + c + d));
    }
    for (; at < to; at++) {
      write(code[text[at] & 0xFF]);
    }
  }

  private void write(int entry) {
    write(bits(entry), length(entry));
  }

  /** Appends up to 56 bits, the lowest first. */
  private void write(long bits, int count) {
    long all = pending | bits << pendingBits;
    int allBits = pendingBits + count;
    LONGS.set(out, written, all);
    written += allBits >>> 3;
    pending = all >>> (allBits & -Byte.SIZE);
    pendingBits = allBits & 7;
  }
}
