package io.sampo.storage.index.field;

import io.sampo.storage.payload.SequenceSearch;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.BytesRefComparator;
import org.apache.lucene.util.StringSorter;
import org.jspecify.annotations.Nullable;

/**
 * A growing term dictionary that numbers byte strings in insertion order. All terms share one
 * array, with about twelve bytes of overhead each.
 */
final class TermDictionary implements Terms {
  private final IndexHeapAccounting memory;
  private byte[] arena = new byte[256];

  /** The start offset of each term, followed by the end offset of the last. */
  private int[] starts = new int[17];

  /** Open-addressing hash table of term id plus one; 0 is a free slot. At most half full. */
  private int[] slots = new int[32];

  private int size;

  /** The ids in term order, for repeated facets. Outside the memory budget, hence soft. */
  private volatile @Nullable SoftReference<int[]> sorted;

  TermDictionary(IndexHeapAccounting memory) {
    this.memory = memory;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public int find(byte[] term) {
    return slots[slot(term, 0, term.length)] - 1;
  }

  /** Returns a term's id, adding the term if it is new. */
  int add(byte[] bytes, int from, int length) {
    int slot = slot(bytes, from, length);
    if (slots[slot] != 0) {
      return slots[slot] - 1;
    }
    int start = starts[size];
    if (arena.length - start < length) {
      arena =
          memory.resize(arena, IndexHeapAccounting.capacity(arena.length, (long) start + length));
    }
    System.arraycopy(bytes, from, arena, start, length);
    if (size + 2 > starts.length) {
      starts = memory.resize(starts, IndexHeapAccounting.capacity(starts.length, size + 2));
    }
    starts[++size] = start + length;
    slots[slot] = size;
    if (size * 2 > slots.length) {
      rehash(slots.length * 2);
    }
    return size - 1;
  }

  @Override
  public byte[] get(int term) {
    return Arrays.copyOfRange(arena, starts[term], starts[term + 1]);
  }

  @Override
  public void forEachWithPrefix(byte[] prefix, IntConsumer visitor) {
    for (int term = 0; term < size; term++) {
      int start = starts[term];
      if (starts[term + 1] - start >= prefix.length
          && Arrays.equals(arena, start, start + prefix.length, prefix, 0, prefix.length)) {
        visitor.accept(term);
      }
    }
  }

  @Override
  public void forEachContaining(String part, IntConsumer visitor) {
    var search = SequenceSearch.of(part);
    for (int term = 0; term < size; term++) {
      if (search.occursIn(arena, starts[term], starts[term + 1])) {
        visitor.accept(term);
      }
    }
  }

  @Override
  public IntUnaryOperator sortedIds() {
    var cache = sorted;
    int[] cached = cache == null ? null : cache.get();
    int[] ids = cached != null && cached.length == size ? cached : sort();
    return position -> ids[position];
  }

  private int[] sort() {
    int[] ids = IntStream.range(0, size).toArray();
    new StringSorter(BytesRefComparator.NATURAL) {
      @Override
      protected void get(BytesRefBuilder spare, BytesRef term, int position) {
        term.bytes = arena;
        term.offset = starts[ids[position]];
        term.length = starts[ids[position] + 1] - term.offset;
      }

      @Override
      protected void swap(int i, int j) {
        int id = ids[i];
        ids[i] = ids[j];
        ids[j] = id;
      }
    }.sort(0, size);
    sorted = new SoftReference<>(ids);
    return ids;
  }

  private int slot(byte[] bytes, int from, int length) {
    int mask = slots.length - 1;
    int slot = hash(bytes, from, length) & mask;
    while (slots[slot] != 0) {
      int start = starts[slots[slot] - 1];
      int end = starts[slots[slot]];
      if (end - start == length && Arrays.equals(arena, start, end, bytes, from, from + length)) {
        break;
      }
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void rehash(int capacity) {
    var old = slots;
    slots = memory.ints(capacity);
    memory.free(old);
    for (int term = 0; term < size; term++) {
      int slot = hash(arena, starts[term], starts[term + 1] - starts[term]) & (capacity - 1);
      while (slots[slot] != 0) {
        slot = (slot + 1) & (capacity - 1);
      }
      slots[slot] = term + 1;
    }
  }

  private static int hash(byte[] bytes, int from, int length) {
    int hash = 1;
    for (int i = from; i < from + length; i++) {
      hash = 31 * hash + bytes[i];
    }
    hash *= 0x9E3779B9;
    return hash ^ (hash >>> 15);
  }
}
