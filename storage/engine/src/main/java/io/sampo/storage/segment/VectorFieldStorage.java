package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.SegmentMergeInputGraph;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.row.RowMetadataFile;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The storage and index of one named vector in one segment. One thread writes; any thread may read
 * the rows that existed when its read view was taken.
 */
public abstract sealed class VectorFieldStorage
    permits GraphIndexedFieldStorage, SparseFieldStorage {
  private final VectorField field;

  /** Number of rows that have the vector, including deleted ones. */
  private final AtomicInteger count = new AtomicInteger();

  private volatile int firstMissing = Integer.MAX_VALUE;

  private final SearchVerifier verifier = new SearchVerifier(this);

  VectorFieldStorage(VectorField field) {
    this.field = field;
  }

  /** Creates or opens a vector field's data files, but not its index. */
  static VectorFieldStorage of(SegmentIo place, AppendFile.Opener files, VectorField field) {
    return switch (field.shape()) {
      case VectorShape.Dense _ when field.isPlain() -> new DenseFieldStorage(place, files, field);
      case VectorShape.Dense _ -> new MultivectorFieldStorage(place, files, field);
      case VectorShape.Sparse _ -> new SparseFieldStorage(place, files, field);
    };
  }

  public final VectorField field() {
    return field;
  }

  /**
   * Adds {@code vectors} to the vector count. {@code missing} is the first appended row without a
   * vector, or {@code Integer.MAX_VALUE} if all have one.
   */
  final void added(int vectors, int missing) {
    count.addAndGet(vectors);
    firstMissing = Math.min(firstMissing, missing);
  }

  /**
   * Returns the number of rows that have the vector, including deleted rows and rows that readers
   * cannot see yet.
   */
  public final int count() {
    return count.get();
  }

  final Manifest.VectorCount vectorCount() {
    return new Manifest.VectorCount(count(), firstMissing);
  }

  /** Restores the vector count by reading every row, for a manifest that does not record it. */
  final void countIn(RowMetadataFile rows, int slot) {
    rows.file().verify();
    for (int row = 0; row < rows.rows(); row++) {
      if (rows.hasVector(row, slot)) {
        added(1, Integer.MAX_VALUE);
      } else {
        added(0, row);
      }
    }
  }

  /** Verifies the checksums of a row's vector. */
  abstract void verify(int row);

  public final SearchVerifier verifier() {
    return verifier;
  }

  /** Returns true if all rows below {@code bound} have the vector. */
  public final boolean allHave(int bound) {
    return bound <= firstMissing;
  }

  /** Returns a copy of the row's vector, which must exist. */
  public abstract VectorValue get(int row);

  /** Returns the mapped bytes of the row's vector. */
  public abstract MemorySegment memory(int row);

  /** Encodes a vector in the on-disk format. */
  public abstract void encode(VectorValue kept, WriteBuffer out);

  abstract VectorWriteBuffer newBatch();

  /** Returns the size of all vectors, including those of deleted rows. */
  public abstract long bytes();

  /** Returns the average size of a vector in bytes, at least 1. */
  public final long averageBytes() {
    return Math.max(1, bytes() / Math.max(1, count()));
  }

  /** Returns a scorer for a {@linkplain VectorField#toQuery preprocessed} query vector. */
  public final RowScorer scorer(VectorValue query) {
    var scorer = unverifiedScorer(query);
    return verifier.coversVectors()
        ? scorer
        : row -> {
          verify(row);
          return scorer.score(row);
        };
  }

  /** Returns a scorer whose caller verifies the rows that become hits. */
  public abstract RowScorer unverifiedScorer(VectorValue query);

  /** Returns the main graph, or {@code null} if there is none. */
  public @Nullable GraphIndex graph() {
    return null;
  }

  /** Returns the configured quantized vectors, which are in the index files, or {@code null}. */
  public @Nullable QuantizedRows quantized() {
    var graph = graph();
    return graph == null ? null : graph.compact();
  }

  /** Returns the graphs that exist: the main one and the per-payload-value one. */
  public List<GraphIndex> graphs() {
    return List.of();
  }

  /** Returns the vector data files by name. */
  public abstract Map<String, AppendFile> rowFiles();

  /** Returns the index files by name, or none before the index is built. */
  public abstract Map<String, AppendFile> indexFiles();

  /** Returns the files that a search of the index reads, apart from the vectors. */
  Collection<AppendFile> searchedFiles() {
    return indexFiles().values();
  }

  /** Stops using the index files. Searches then work as they do before the index is built. */
  abstract void dropIndex();

  /** Opens the index if it exists on disk. */
  abstract void openIndex(SegmentIo place, SegmentFiles files);

  /**
   * The inputs of an index build.
   *
   * @param members the rows that have the vector
   * @param known the source segments' graphs, whose links may be reused
   */
  record IndexBuild(
      SegmentIo place,
      VectorIndexPolicy indexing,
      int[] members,
      List<SegmentMergeInputGraph> known,
      GraphBuildParallelLoop workers) {}

  /**
   * Builds and checks the index of a sealed segment that is not yet published.
   *
   * @throws java.util.concurrent.CancellationException if the build is cancelled
   */
  abstract IndexCheck buildIndex(IndexBuild build);

  /**
   * Returns the size of the vectors that await an on-disk index. Returns 0 if they already have one
   * or cannot have one.
   */
  public abstract long unindexedBytes(VectorIndexPolicy indexing);

  /** Returns true if the index must be rebuilt to match the settings. */
  public boolean isOutdated(VectorIndexPolicy indexing) {
    return false;
  }
}
