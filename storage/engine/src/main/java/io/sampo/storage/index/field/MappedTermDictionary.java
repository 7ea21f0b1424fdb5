package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.payload.SequenceSearch;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * A term dictionary in a mapped file. Terms are sorted, so a prefix is a range of ids, and a hash
 * table finds a term in three page reads.
 *
 * @param bytes the concatenated terms
 * @param starts the offset of each term, followed by the end of the last
 * @param slots a half-full hash table of term id plus one; 0 is a free slot
 */
record MappedTermDictionary(MemorySegment bytes, Longs starts, Ints slots) implements Terms {
  /**
   * Maximum hash table probes per term. A term that would need more, because of collisions, is
   * found by binary search.
   */
  private static final int MAX_PROBES = 8;

  /** Bytes of terms that a substring scan copies at a time. */
  private static final int SCAN_BYTES = 16 << 10;

  /** The JVM's search may compare the whole part at every offset, so it gets only short ones. */
  private static final int MAX_SIMD_PART = 64;

  /**
   * Maximum term length accepted in an untrusted file. The limit is needed because the memory
   * budget does not cover terms that are copied to the heap.
   */
  private static final long MAX_TERM_BYTES = Runtime.getRuntime().maxMemory() / 8;

  static MappedTermDictionary open(IndexFileSectionReader in) {
    return new MappedTermDictionary(in.next(), in.nextLongs(), in.nextInts());
  }

  /** Writes the union of the dictionaries, and returns how their ids map to the new ones. */
  static TermDictionaryMerger write(List<Part<Terms>> parts, IndexFileSectionWriter out) {
    var merge = new TermDictionaryMerger(parts, out);
    var starts = out.scratch((merge.maxSize() + 1L) * Long.BYTES);
    var hashes = out.scratch((long) merge.maxSize() * Integer.BYTES);
    merge.run((term, id) -> {
      out.putBytes(term);
      starts.setAtIndex(LONG, id + 1L, out.position());
      hashes.setAtIndex(INT, id, hash(term));
    });
    out.endSection();
    out.putSection(starts.asSlice(0, (merge.size() + 1L) * Long.BYTES));
    writeSlots(Ints.of(hashes), merge.size(), out);
    return merge;
  }

  private static void writeSlots(Ints hashes, int terms, IndexFileSectionWriter out) {
    int capacity = Math.toIntExact(2L * terms + MAX_PROBES);
    var slots = out.scratch((long) capacity * Integer.BYTES);
    for (int term = 0; term < terms; term++) {
      int first = firstSlot(hashes.get(term), capacity);
      for (int slot = first; slot < first + MAX_PROBES; slot++) {
        if (slots.getAtIndex(INT, slot) == 0) {
          slots.setAtIndex(INT, slot, term + 1);
          break;
        }
      }
    }
    out.putSection(slots);
  }

  /** Hashes a term for the on-disk hash table. The function is part of the file format. */
  private static int hash(byte[] term) {
    return Crc32c.of(term) * 0x9E3779B9;
  }

  private static int firstSlot(int hash, int capacity) {
    return (int) ((Integer.toUnsignedLong(hash) * (capacity - MAX_PROBES)) >>> Integer.SIZE);
  }

  @Override
  public int size() {
    return starts.size() - 1;
  }

  @Override
  public int find(byte[] term) {
    int first = firstSlot(hash(term), slots.size());
    for (int slot = first; slot < first + MAX_PROBES; slot++) {
      int id = slots.get(slot) - 1;
      if (id == -1 || isEqual(id, term)) {
        return id;
      }
    }
    int id = firstWhere(other -> Arrays.compareUnsigned(head(other, term.length), term) >= 0);
    return id < size() && isEqual(id, term) ? id : -1;
  }

  private boolean isEqual(int id, byte[] term) {
    long start = starts.get(id);
    return starts.get(id + 1) - start == term.length
        && Arrays.equals(read(start, term.length), term);
  }

  @Override
  public byte[] get(int term) {
    return head(term, Integer.MAX_VALUE);
  }

  /** Returns at most the first {@code maxLength} bytes of a term. */
  private byte[] head(int term, int maxLength) {
    long start = starts.get(term);
    long end = starts.get(term + 1);
    if (end - start > SCAN_BYTES) {
      // Validate a long term's offsets first, so that corruption cannot cause a huge allocation.
      require(
          (term == 0 || starts.get(term - 1) <= start)
              && (term + 1 == size() || end <= starts.get(term + 2)),
          "the offsets of terms are out of order");
    }
    return read(start, Math.min(end - start, maxLength));
  }

  private byte[] read(long offset, long length) {
    Objects.checkFromToIndex(offset, offset + length, bytes.byteSize());
    var copy = new byte[(int) length];
    MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, offset, copy, 0, copy.length);
    return copy;
  }

  @Override
  public void forEachWithPrefix(byte[] prefix, IntConsumer visitor) {
    withPrefix(prefix).forEach(visitor);
  }

  @Override
  public long prefixCost(byte[] prefix) {
    return withPrefix(prefix).count();
  }

  private IntStream withPrefix(byte[] prefix) {
    int from = firstWhere(term -> Arrays.compareUnsigned(head(term, prefix.length), prefix) >= 0);
    int to = firstWhere(term -> Arrays.compareUnsigned(head(term, prefix.length), prefix) > 0);
    return IntStream.range(from, to);
  }

  /** Searches blocks of terms as Latin-1 strings, for which the JVM has a SIMD search. */
  @Override
  public void forEachContaining(String part, IntConsumer visitor) {
    var wanted = new String(part.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    if (wanted.length() > MAX_SIMD_PART) {
      var search = SequenceSearch.of(part);
      IntStream.range(0, size()).filter(term -> occursIn(search, get(term))).forEach(visitor);
      return;
    }
    var block = "";
    long blockStart = 0;
    int match = block.indexOf(wanted);
    long start = starts.get(0);
    for (int term = 0; term < size(); term++) {
      long end = starts.get(term + 1);
      if (end > blockStart + block.length()) {
        byte[] next =
            end - start > SCAN_BYTES
                ? get(term)
                : read(start, Math.min(SCAN_BYTES, bytes.byteSize() - start));
        block = new String(next, StandardCharsets.ISO_8859_1);
        blockStart = start;
        match = block.indexOf(wanted);
      } else if (match >= 0 && blockStart + match < start) {
        match = block.indexOf(wanted, (int) (start - blockStart));
      }
      if (match >= 0 && blockStart + match + wanted.length() <= end) {
        visitor.accept(term);
      }
      start = end;
    }
  }

  private static boolean occursIn(SequenceSearch search, byte[] term) {
    return search.occursIn(term, 0, term.length);
  }

  @Override
  public IntUnaryOperator sortedIds() {
    return IntUnaryOperator.identity();
  }

  @Override
  public void validate() {
    require(
        size() >= 0 && starts.get(0) == 0 && starts.isSorted(),
        "the offsets of terms are out of order");
    require(
        slots.size() >= MAX_PROBES && slots.isWithin(0, size() + 1),
        "the dictionary's hash table is invalid");
    for (int term = 0; term < size(); term++) {
      require(
          starts.get(term + 1) - starts.get(term) <= MAX_TERM_BYTES,
          "a term is too long for this node's heap");
      require(
          term == 0 || Arrays.compareUnsigned(get(term - 1), get(term)) < 0,
          "the terms are out of order");
    }
    Terms.super.validate();
  }
}
