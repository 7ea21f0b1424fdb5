package io.sampo.storage.index.field;

import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntUnaryOperator;
import java.util.function.ObjIntConsumer;

/**
 * Merges the dictionaries of an index's parts in byte order, and maps between the ids of the parts
 * and the merged ids. The mappings are outside the heap. Not thread-safe.
 */
final class TermDictionaryMerger {
  private final List<Part<Terms>> parts;

  /**
   * For each input dictionary, the total number of terms in the dictionaries before it. The last
   * entry is the overall total.
   */
  private final int[] termsBefore;

  /** Maps each term of each input dictionary to its id in the merged dictionary. */
  private final MemorySegment mergedIds;

  /**
   * The terms of all input dictionaries, in sorted order. Each is a long that packs the
   * dictionary's index and the term's id in that dictionary.
   */
  private final MemorySegment sources;

  /**
   * For each merged term, the index of its first entry in {@link #sources}. One extra value marks
   * the end of the last term's entries.
   */
  private final MemorySegment firstSources;

  private int size;

  /**
   * Receives one occurrence of a term: the index of an input dictionary and the term's id in it.
   */
  interface SourceVisitor {
    void visit(int part, int term);
  }

  TermDictionaryMerger(List<Part<Terms>> parts, IndexFileSectionWriter out) {
    this.parts = parts;
    termsBefore = new int[parts.size() + 1];
    for (int part = 0; part < parts.size(); part++) {
      termsBefore[part + 1] = Math.addExact(termsBefore[part], parts.get(part).data().size());
    }
    long total = termsBefore[parts.size()];
    mergedIds = out.scratch(total * Integer.BYTES);
    sources = out.scratch(total * Long.BYTES);
    firstSources = out.scratch((total + 1) * Integer.BYTES);
  }

  /** Returns an upper bound on the merged dictionary's size: the sum of the input sizes. */
  int maxSize() {
    return termsBefore[parts.size()];
  }

  /** Returns the number of merged terms, once {@link #run} has returned. */
  int size() {
    return size;
  }

  /** Merges the dictionaries and visits each distinct term with its merged id. */
  void run(ObjIntConsumer<byte[]> visitor) {
    var queue = new PriorityQueue<Cursor>(TermDictionaryMerger::compare);
    for (int part = 0; part < parts.size(); part++) {
      var cursor = new Cursor(part, parts.get(part).data());
      if (cursor.advance()) {
        queue.add(cursor);
      }
    }
    byte[] previous = null;
    for (int source = 0; !queue.isEmpty(); source++) {
      var cursor = queue.remove();
      if (!Arrays.equals(previous, cursor.term)) {
        previous = cursor.term;
        visitor.accept(cursor.term, size++);
      }
      mergedIds.setAtIndex(INT, termsBefore[cursor.part] + cursor.id, size - 1);
      sources.setAtIndex(LONG, source, ((long) cursor.part << Integer.SIZE) | cursor.id);
      firstSources.setAtIndex(INT, size, source + 1);
      if (cursor.advance()) {
        queue.add(cursor);
      }
    }
  }

  int mergedId(int part, int term) {
    return mergedIds.getAtIndex(INT, termsBefore[part] + term);
  }

  /** Visits, in order, the input dictionaries that contain the term with this merged id. */
  void forEachSource(int mergedId, SourceVisitor visitor) {
    int end = firstSources.getAtIndex(INT, mergedId + 1L);
    for (int at = firstSources.getAtIndex(INT, mergedId); at < end; at++) {
      long source = sources.getAtIndex(LONG, at);
      visitor.visit((int) (source >>> Integer.SIZE), (int) source);
    }
  }

  private static int compare(Cursor a, Cursor b) {
    int order = Arrays.compareUnsigned(a.term, b.term);
    return order != 0 ? order : Integer.compare(a.part, b.part);
  }

  /** Iterates over the terms of one input dictionary in byte order. */
  private static final class Cursor {
    private final int part;
    private final Terms terms;
    private final IntUnaryOperator sortedIds;
    private int position;
    private int id;
    private byte[] term = {};

    Cursor(int part, Terms terms) {
      this.part = part;
      this.terms = terms;
      sortedIds = terms.sortedIds();
    }

    boolean advance() {
      if (position == terms.size()) {
        return false;
      }
      id = sortedIds.applyAsInt(position++);
      term = terms.get(id);
      return true;
    }
  }
}
