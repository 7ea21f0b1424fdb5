package io.sampo.storage.segment;

import io.sampo.storage.index.sparse.AppendableSparseIndex;
import io.sampo.storage.index.sparse.InvertedIndex;
import io.sampo.storage.index.sparse.PostingsFile;
import io.sampo.storage.index.sparse.PostingsWriter;
import io.sampo.storage.index.sparse.WeightEncoding;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.SparseVectorRows;
import io.sampo.storage.vector.VariableLengthRows;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores one named sparse vector of a segment with its inverted index. A merged segment has the
 * index on disk; other segments build it lazily in memory, and move it to a temporary file when
 * memory is scarce. While there is neither, each search builds postings for the dimensions of its
 * query.
 */
public final class SparseFieldStorage extends VectorFieldStorage {
  private static final int RESERVATION_STEP_BYTES = 16 << 10;

  private final VariableLengthRows store;
  private final SparseVectorRows rows;
  private final DeletedRowPostingCounter ended;
  private final Reservation memory;
  private final AtomicLong reservedBytes = new AtomicLong();

  /**
   * The in-memory inverted index, or {@code null} after it was released or outgrew the memory
   * budget.
   */
  private volatile @Nullable AppendableSparseIndex growing = new AppendableSparseIndex();

  /** Number of rows in the in-memory index. The volatile write publishes their postings. */
  private volatile int indexed;

  private volatile @Nullable PostingsFile file;

  /** The replacement of the in-memory index. It has the same weights, and no manifest lists it. */
  private volatile @Nullable PostingsFile spilled;

  SparseFieldStorage(SegmentIo place, AppendFile.Opener files, VectorField field) {
    super(field);
    memory = place.memory();
    store = SegmentFiles.variableRows(place, files, field);
    rows = new SparseVectorRows(store);
    ended = new DeletedRowPostingCounter(this);
  }

  /** Returns the counts of postings that belong to deleted rows. */
  public DeletedRowPostingCounter ended() {
    return ended;
  }

  /**
   * Returns an inverted index that covers at least the first {@code bound} rows and the dimensions
   * in {@code wanted}.
   */
  public InvertedIndex upTo(int bound, int[] wanted, Deadline deadline) {
    var written = file != null ? file : spilled;
    if (written != null) {
      verifier().verifyIndex(deadline);
      return written;
    }
    if (indexed < bound) {
      extend(bound);
    }
    var shared = growing;
    return shared != null ? shared : collect(bound, wanted, deadline);
  }

  private synchronized void extend(int bound) {
    var index = growing;
    for (int row = indexed; index != null && row < bound; row++) {
      verifier().verify(row);
      var vector = rows.get(row);
      long lackingBytes = index.heapBytes(vector.indices().length) - reservedBytes.get();
      if (lackingBytes > 0) {
        if (!memory.tryGrow(lackingBytes + RESERVATION_STEP_BYTES)) {
          releaseMemory();
          break;
        }
        reservedBytes.addAndGet(lackingBytes + RESERVATION_STEP_BYTES);
      }
      index.add(row, vector.indices(), vector.values());
    }
    indexed = Math.max(indexed, bound);
  }

  private InvertedIndex collect(int bound, int[] wanted, Deadline deadline) {
    var sorted = IntStream.of(wanted).sorted().toArray();
    var index = new AppendableSparseIndex();
    long heldBytes = 0;
    for (int row = 0; row < bound; row++) {
      deadline.check();
      verifier().verify(row);
      var vector = rows.get(row);
      long lackingBytes =
          index.heapBytes(Math.min(sorted.length, vector.indices().length)) - heldBytes;
      if (lackingBytes > 0) {
        deadline.memory().grow(lackingBytes + RESERVATION_STEP_BYTES);
        heldBytes += lackingBytes + RESERVATION_STEP_BYTES;
      }
      index.addOnly(sorted, row, vector.indices(), vector.values());
    }
    return index;
  }

  /** Drops the in-memory index. Running searches can finish. */
  synchronized void releaseMemory() {
    growing = null;
    memory.shrink(reservedBytes.getAndSet(0));
  }

  long heapBytes() {
    return reservedBytes.get();
  }

  /** Returns true if searches have no index, because it could not stay in memory. */
  boolean isDeniedMemory() {
    return growing == null && spilled == null && file == null;
  }

  /** Moves a sealed segment's index to a temporary file, unless no search has needed it yet. */
  void spill(SegmentIo place, int rowCount) {
    if (heapBytes() == 0 && !isDeniedMemory()) {
      return;
    }
    releaseMemory(); // first, because the writer may need a part of it
    rowFiles().values().forEach(AppendFile::verify);
    var path = place.file(IndexFileWriter.SPILL);
    try {
      var written =
          PostingsWriter.write(place.disk(), path, rows, rowCount, WeightEncoding.FLOAT32, memory);
      written.file().close();
      spilled = written;
    } finally {
      place.disk().delete(path);
    }
  }

  @Override
  public VectorValue get(int row) {
    return rows.get(row);
  }

  @Override
  void verify(int row) {
    rows.rows().verify(row);
  }

  @Override
  public MemorySegment memory(int row) {
    return rows.memory(row);
  }

  @Override
  public void encode(VectorValue kept, WriteBuffer out) {
    var sparse = (VectorValue.Sparse) kept;
    out.putInts(sparse.indices());
    out.putFloats(sparse.values());
  }

  @Override
  VectorWriteBuffer newBatch() {
    return new VariableSizeVectorBuffer(this, store);
  }

  @Override
  public long bytes() {
    return store.content().lengthBytes();
  }

  @Override
  public RowScorer unverifiedScorer(VectorValue query) {
    var weights = (VectorValue.Sparse) query;
    return row -> rows.dot(row, weights);
  }

  @Override
  public Map<String, AppendFile> rowFiles() {
    return SegmentFiles.of(field(), store);
  }

  @Override
  public Map<String, AppendFile> indexFiles() {
    var written = file;
    return written == null
        ? Map.of()
        : Map.of(SegmentFiles.postings(field(), written.encoding()), written.file());
  }

  @Override
  void dropIndex() {
    file = null;
  }

  @Override
  void openIndex(SegmentIo place, SegmentFiles files) {
    var encoding = files.postingsEncoding(field());
    if (encoding.isPresent()) {
      var name = SegmentFiles.postings(field(), encoding.get());
      file = PostingsFile.open(place.disk(), place.file(name), files.extent(name), encoding.get());
    }
  }

  @Override
  IndexCheck buildIndex(IndexBuild build) {
    var members = build.members();
    if (members.length > 0) {
      var encoding = build.indexing().sparseWeights(field());
      var path = build.place().file(SegmentFiles.postings(field(), encoding));
      int bound = members[members.length - 1] + 1;
      file = PostingsWriter.write(build.place().disk(), path, rows, bound, encoding, memory);
    }
    return IndexCheck.NONE;
  }

  @Override
  public long unindexedBytes(VectorIndexPolicy indexing) {
    return file == null ? bytes() : 0;
  }

  @Override
  public boolean isOutdated(VectorIndexPolicy indexing) {
    var written = file;
    return written != null && written.encoding() != indexing.sparseWeights(field());
  }

  /** Returns true if the inverted index holds rounded weights. */
  public boolean isApproximate() {
    var written = file;
    return written != null && written.encoding() != WeightEncoding.FLOAT32;
  }
}
