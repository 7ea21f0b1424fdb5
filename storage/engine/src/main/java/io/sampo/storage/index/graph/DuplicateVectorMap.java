package io.sampo.storage.index.graph;

import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Maps duplicate vectors to the one linked row, the original, that represents them in the graph.
 * Duplicates have no links: thousands of equal vectors would fill every beam and link only to each
 * other. A search walks the originals and then adds their duplicates. Immutable.
 */
final class DuplicateVectorMap {

  /** Maximum number of distinct vectors with the same hash that duplicate detection compares. */
  private static final int MAX_COLLISIONS = 8;

  /** Bounds the hashed set of originals to 32 KiB, which stays in the processor's cache. */
  private static final int MAX_HASH_WORDS = 1 << 12;

  /** Sorted longs, each with an original in the high half and a duplicate in the low half. */
  private final MemorySegment memory;

  private final Longs pairs;

  /** A bit for each original, modulo their number. Empty until a search needs them. */
  private volatile long[] hashed = {};

  DuplicateVectorMap(MemorySegment memory) {
    this.memory = memory;
    pairs = Longs.of(memory);
  }

  MemorySegment memory() {
    return memory;
  }

  /**
   * Finds the duplicates within each group.
   *
   * @param isLinked tests for rows that already have links and so must stay originals
   */
  static DuplicateVectorMap find(VectorRows rows, List<int[]> groups, IntPredicate isLinked) {
    var found = LongStream.builder();
    for (var group : groups) {
      var byHash = Arrays.stream(group).mapToLong(row -> key(rows, row, isLinked)).toArray();
      Arrays.sort(byHash);
      var originals = new int[MAX_COLLISIONS];
      int count = 0;
      for (int i = 0; i < byHash.length; i++) {
        if (i > 0 && byHash[i] >> Integer.SIZE != byHash[i - 1] >> Integer.SIZE) {
          count = 0;
        }
        int row = (int) byHash[i] & Integer.MAX_VALUE;
        int equal = 0;
        while (equal < count && rows.bytes(originals[equal]).mismatch(rows.bytes(row)) >= 0) {
          equal++;
        }
        if (equal < count && !isLinked.test(row)) {
          found.add((long) originals[equal] << Integer.SIZE | row);
        } else if (count < MAX_COLLISIONS) {
          originals[count++] = row;
        }
      }
    }
    return new DuplicateVectorMap(
        Arena.ofAuto().allocateFrom(LONG, found.build().sorted().toArray()));
  }

  /**
   * Returns a key that sorts rows by the hash of their vector. Among equal hashes, rows that
   * already have graph links come first.
   */
  private static long key(VectorRows rows, int row, IntPredicate isLinked) {
    long hash = Crc32c.of(rows.bytes(row).toArray(ValueLayout.JAVA_BYTE));
    return hash << Integer.SIZE | (isLinked.test(row) ? 0 : 1L << 31) | row;
  }

  int count() {
    return pairs.size();
  }

  /** Returns true if all row numbers are valid for a graph of {@code rows} rows. */
  boolean areBelow(int rows) {
    return IntStream.range(0, 2 * count())
        .map(i -> memory.getAtIndex(INT, i))
        .allMatch(row -> row >= 0 && row < rows);
  }

  /**
   * Returns a function that maps rows to the graph nodes that represent their vectors. Rows with
   * identical vectors share one node, which appears once in the result.
   */
  UnaryOperator<int[]> toOriginals(int rowCount) {
    if (count() == 0) {
      return UnaryOperator.identity();
    }
    var originals = originals(rowCount);
    return rows -> {
      var seen = new RoaringBitmap();
      return Arrays.stream(rows).map(row -> originals[row]).filter(seen::checkedAdd).toArray();
    };
  }

  /** Returns the original of each row, which is the row itself unless it is a duplicate. */
  int[] originals(int rowCount) {
    var originals = IntStream.range(0, rowCount).toArray();
    for (int i = 0; i < count(); i++) {
      long pair = pairs.get(i);
      originals[(int) pair] = (int) (pair >> Integer.SIZE);
    }
    return originals;
  }

  /** Returns a filter that accepts a node if {@code scope} accepts any row with its vector. */
  GraphSearchFilter ofOriginals(GraphSearchFilter scope, AdjacencyLists links) {
    var accepted = scope.accepted();
    var first = scope.first();
    return new GraphSearchFilter(
        accepted == null ? null : row -> any(row, accepted),
        first == null ? null : Arrays.stream(first).filter(links::hasAny).toArray(),
        scope.skips(),
        scope.maxWidening(),
        scope.hints());
  }

  /**
   * Passes on the rows that a graph search found, and those with identical vectors. Rows that the
   * filter rejects are skipped.
   *
   * @param similarity scores each duplicate, or {@code null} to reuse the found row's score
   */
  void collect(
      BeamCandidateList found,
      GraphSearchFilter scope,
      @Nullable QuerySimilarityFunction similarity,
      GraphIndex.Collector hits) {
    for (int i = 0; i < found.size(); i++) {
      int original = BeamCandidateList.row(found.get(i));
      float score = BeamCandidateList.score(found.get(i));
      if (similarity == null && score < hits.floor()) {
        return;
      }
      if (!mayHaveDuplicates(original)) {
        hits.take(original, score);
      } else if (similarity == null) {
        int first = firstIndex(original);
        IntUnaryOperator rowAt = at -> (int) pairs.get(first + at);
        hits.takeEqual(score, firstIndex(original + 1) - first, rowAt, scope::has);
        hits.takeEqual(score, 1, _ -> original, scope::has);
      } else {
        forEach(original, scope, row -> hits.take(row, similarity.score(row)));
      }
    }
  }

  /** Visits the accepted rows that have the vector of this original. */
  void forEach(int original, GraphSearchFilter scope, IntConsumer action) {
    var _ =
        any(
            original,
            row -> {
              if (scope.has(row)) {
                action.accept(row);
              }
              return false;
            });
  }

  /** Returns true if the row or any row with an identical vector passes the test. */
  private boolean any(int original, IntPredicate test) {
    if (test.test(original)) {
      return true;
    }
    for (int i = mayHaveDuplicates(original) ? firstIndex(original) : count(); i < count(); i++) {
      long pair = pairs.get(i);
      if (pair >> Integer.SIZE != original) {
        break;
      }
      if (test.test((int) pair)) {
        return true;
      }
    }
    return false;
  }

  /** Rules out most rows at once, because a filtered search asks for each row that it rejects. */
  private boolean mayHaveDuplicates(int row) {
    var bits = hashed;
    if (bits.length == 0) {
      bits = new long[Integer.highestOneBit(Math.clamp(count(), 1, MAX_HASH_WORDS))];
      for (int i = 0; i < count(); i++) {
        int original = (int) (pairs.get(i) >> Integer.SIZE);
        bits[(original >> 6) & (bits.length - 1)] |= 1L << original;
      }
      hashed = bits;
    }
    return (bits[(row >> 6) & (bits.length - 1)] & 1L << row) != 0;
  }

  private int firstIndex(int original) {
    return pairs.lowerBound((long) original << Integer.SIZE);
  }
}
