package io.sampo.storage.index.field;

import io.sampo.storage.payload.ByteSearch;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * A term dictionary that numbers byte strings in insertion order. All terms share one array, with
 * about twelve bytes of overhead each.
 */
final class TermDictionary {
  private final IndexHeapAccounting memory;
  private byte[] arena = new byte[256];

  /** The start offset of each term, followed by the end offset of the last. */
  private int[] starts = new int[17];

  /** Open-addressing hash table of term id plus one; 0 is a free slot. At most half full. */
  private int[] slots = new int[32];

  private int size;

  TermDictionary(IndexHeapAccounting memory) {
    this.memory = memory;
  }

  int size() {
    return size;
  }

  /** Returns a term's id, or -1 if it is unknown. */
  int find(byte[] bytes, int from, int length) {
    return slots[slot(bytes, from, length)] - 1;
  }

  int find(byte[] term) {
    return find(term, 0, term.length);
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

  /** Returns a copy of the term's bytes. */
  byte[] get(int term) {
    return Arrays.copyOfRange(arena, starts[term], starts[term + 1]);
  }

  boolean startsWith(int term, byte[] prefix) {
    int start = starts[term];
    return starts[term + 1] - start >= prefix.length
        && Arrays.equals(arena, start, start + prefix.length, prefix, 0, prefix.length);
  }

  boolean contains(int term, byte[] part) {
    return ByteSearch.contain(arena, starts[term], starts[term + 1], part);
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

  void write(DataOutput out) throws IOException {
    out.writeInt(size);
    for (int term = 0; term < size; term++) {
      out.writeInt(starts[term + 1] - starts[term]);
    }
    out.write(arena, 0, starts[size]);
  }

  static TermDictionary read(DataInput in, IndexHeapAccounting memory) throws IOException {
    var terms = new TermDictionary(memory);
    terms.size = in.readInt();
    terms.starts = memory.resize(terms.starts, terms.size + 2);
    for (int term = 0; term < terms.size; term++) {
      terms.starts[term + 1] = terms.starts[term] + in.readInt();
    }
    terms.arena = memory.resize(terms.arena, Math.max(terms.starts[terms.size], 16));
    in.readFully(terms.arena, 0, terms.starts[terms.size]);
    terms.rehash(Math.max(Integer.highestOneBit(Math.max(terms.size, 1)) * 4, 32));
    return terms;
  }
}
