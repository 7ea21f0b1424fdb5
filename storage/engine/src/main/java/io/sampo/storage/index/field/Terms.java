package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/** The distinct byte strings of an inverted index, numbered from 0. */
sealed interface Terms permits TermDictionary, MappedTermDictionary {
  int size();

  /** Returns a term's id, or -1 if it is unknown. */
  int find(byte[] term);

  byte[] get(int term);

  /** Visits the ids of the terms that start with {@code prefix}. */
  void forEachWithPrefix(byte[] prefix, IntConsumer visitor);

  /** Returns the number of terms that {@link #forEachWithPrefix} examines. */
  default long prefixCost(byte[] prefix) {
    return size();
  }

  /** Visits the ids of the terms that contain {@code part}. */
  void forEachContaining(String part, IntConsumer visitor);

  /** Returns a function that maps a term's rank, in unsigned byte order, to its id. */
  IntUnaryOperator sortedIds();

  /**
   * Binary-searches for the first rank that passes the test. Returns the term count if none does.
   * If a rank passes, all higher ranks must pass too.
   */
  default int firstWhere(IntPredicate test) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Checks that every term can be read and found. */
  default void validate() {
    for (int term = 0; term < size(); term++) {
      require(find(get(term)) == term, "a term is missing from the dictionary's hash table");
    }
  }
}
