package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.Inheritance;
import io.sampo.storage.index.graph.Workers;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.segment.SegmentFiles.Place;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one name in one segment: each row's as it is kept, and what finds the nearest of
 * them. One thread appends, any thread reads rows below a bound that was published to it.
 */
abstract sealed class VectorSlot permits GraphSlot, SparseSlot {
  private final VectorField field;

  /** Rows that have the vector, ended ones included. */
  private final AtomicInteger count = new AtomicInteger();

  private volatile int firstMissing = Integer.MAX_VALUE;

  VectorSlot(VectorField field) {
    this.field = field;
  }

  /** Of an empty segment. */
  static VectorSlot create(Place place, VectorField field) {
    return switch (field.definition()) {
      case NewVector.Dense(var _, var _, var multivector, var _) ->
          multivector ? MultiSlot.create(place, field) : DenseSlot.create(place, field);
      case NewVector.Sparse _ -> SparseSlot.create(place, field);
    };
  }

  /**
   * Of a segment as a manifest describes it, without an index; {@code growing} if rows will come.
   */
  static VectorSlot open(Place place, VectorField field, SegmentFiles files, boolean growing) {
    return switch (field.definition()) {
      case NewVector.Dense(var _, var _, var multivector, var _) ->
          multivector
              ? MultiSlot.open(place, field, files, growing)
              : DenseSlot.open(place, field, files, growing);
      case NewVector.Sparse _ -> SparseSlot.open(place, field, files, growing);
    };
  }

  final VectorField field() {
    return field;
  }

  /** Rows have come. */
  final void added(int vectors, int missing) {
    count.addAndGet(vectors);
    firstMissing = Math.min(firstMissing, missing);
  }

  /** Rows that have the vector, ended ones included; another thread may find more than it knows. */
  final int count() {
    return count.get();
  }

  /** Whether all rows below {@code bound} have the vector. */
  final boolean allHave(int bound) {
    return bound <= firstMissing;
  }

  /** A copy of the vector of a row, which must have it. */
  abstract VectorValue get(int row);

  /** The same as it lies in its file. */
  abstract MemorySegment memory(int row);

  /** Writes a vector as it will lie in its file. */
  abstract void encode(VectorValue kept, WriteBuffer out);

  /** For the next rows. */
  abstract VectorBatch newBatch();

  /** Bytes of all vectors, those of ended rows included. */
  abstract long bytes();

  /** What a vector takes, on average. */
  final long bytesOfOne() {
    return Math.max(1, bytes() / Math.max(1, count()));
  }

  /** Compares rows with a vector that is {@linkplain VectorField#compared ready} for it. */
  abstract RowScorer scorer(VectorValue query);

  /** {@code null} if there is none. */
  @Nullable GraphIndex graph() {
    return null;
  }

  /** All that there are: one may be beside that graph. */
  List<GraphIndex> graphs() {
    return List.of();
  }

  /** The files to which rows are appended, by name. */
  abstract Map<String, AppendFile> rowFiles();

  /** The files of its index, by name; none as long as there is no index. */
  abstract Map<String, AppendFile> indexFiles();

  /** Takes an index that is there from its file. */
  abstract void openIndex(Place place, SegmentFiles files);

  /**
   * Gives a sealed segment that nobody else sees yet the index that it should have.
   *
   * @param rows that have the vector
   * @param known what older graphs say
   * @throws java.util.concurrent.CancellationException when it was cancelled
   */
  abstract void buildIndex(
      Place place, VectorIndexing indexing, int[] rows, List<Inheritance> known, Workers workers);

  /** Bytes of vectors that have no index in a file and could have one. */
  abstract long unindexedBytes(VectorIndexing indexing);

  /** Whether the index should be another one. */
  boolean isOutdated(VectorIndexing indexing) {
    return false;
  }
}
