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
 * The storage and index of one named vector in one segment. One writer thread; any thread may read
 * the rows below the bound of its view.
 */
abstract sealed class VectorSlot permits GraphSlot, SparseSlot {
  private final VectorField field;

  /** Number of rows that have the vector, including deleted ones. */
  private final AtomicInteger count = new AtomicInteger();

  private volatile int firstMissing = Integer.MAX_VALUE;

  VectorSlot(VectorField field) {
    this.field = field;
  }

  /** Creates the slot of an empty segment. */
  static VectorSlot create(Place place, VectorField field) {
    return switch (field.definition()) {
      case NewVector.Dense(var _, var _, var multivector, var _) ->
          multivector ? MultiSlot.create(place, field) : DenseSlot.create(place, field);
      case NewVector.Sparse _ -> SparseSlot.create(place, field);
    };
  }

  /** Opens a slot from its files, without its index; for appending if {@code growing}. */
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

  /** Records appended vectors, and the first appended row that lacks one. */
  final void added(int vectors, int missing) {
    count.addAndGet(vectors);
    firstMissing = Math.min(firstMissing, missing);
  }

  /**
   * Returns the number of rows with the vector, including deleted rows and those beyond any view.
   */
  final int count() {
    return count.get();
  }

  /** Returns true if all rows below {@code bound} have the vector. */
  final boolean allHave(int bound) {
    return bound <= firstMissing;
  }

  /** Returns a copy of the row's vector, which must exist. */
  abstract VectorValue get(int row);

  /** Returns the mapped bytes of the row's vector. */
  abstract MemorySegment memory(int row);

  /** Encodes a vector in the on-disk format. */
  abstract void encode(VectorValue kept, WriteBuffer out);

  /** Creates a write buffer for this slot. */
  abstract VectorBatch newBatch();

  /** Returns the size of all vectors, including those of deleted rows. */
  abstract long bytes();

  /** Returns the average size of a vector in bytes, at least 1. */
  final long bytesOfOne() {
    return Math.max(1, bytes() / Math.max(1, count()));
  }

  /** Returns a scorer for a {@linkplain VectorField#compared preprocessed} query vector. */
  abstract RowScorer scorer(VectorValue query);

  /** Returns the main graph, or {@code null} if there is none. */
  @Nullable GraphIndex graph() {
    return null;
  }

  /** Returns all graphs: the main one and the per-group one, if present. */
  List<GraphIndex> graphs() {
    return List.of();
  }

  /** Returns the vector data files by name. */
  abstract Map<String, AppendFile> rowFiles();

  /** Returns the index files by name, or none before the index is built. */
  abstract Map<String, AppendFile> indexFiles();

  /** Opens the index if it exists on disk. */
  abstract void openIndex(Place place, SegmentFiles files);

  /**
   * Builds the index of a sealed segment that is not yet published.
   *
   * @param rows the rows that have the vector
   * @param known the source segments' graphs, whose links may be reused
   * @throws java.util.concurrent.CancellationException if the build is cancelled
   */
  abstract void buildIndex(
      Place place, VectorIndexing indexing, int[] rows, List<Inheritance> known, Workers workers);

  /**
   * Returns the size of the vectors if they could have an on-disk index but do not, otherwise 0.
   */
  abstract long unindexedBytes(VectorIndexing indexing);

  /** Returns true if the index must be rebuilt to match the settings. */
  boolean isOutdated(VectorIndexing indexing) {
    return false;
  }
}
