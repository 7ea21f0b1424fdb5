package io.sampo.storage.segment;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.sparse.PostingsFile;
import io.sampo.storage.index.sparse.WeightEncoding;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.payload.CborValidator;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.Manifest.VectorCount;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.segment.row.RowMetadataFile;
import io.sampo.storage.vector.SparseVectorRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;

/**
 * The structural rules of a segment, which writes, merges, scrubs and restores all apply. Checksums
 * prove that files are as they were written; these rules prove that they can be served.
 *
 * <p>A checker continues where it stopped, so that the writer checks each row once. A violation
 * throws a {@link StorageException} with {@code Corrupt}. Not thread-safe.
 */
public final class SegmentChecker {
  /** Size of one sparse entry: a dimension index and its weight. */
  private static final int SPARSE_ENTRY_BYTES = Integer.BYTES + Float.BYTES;

  /** Decoding timestamps needs no vector names to find malformed ones. */
  private static final VectorSchema NO_VECTORS = VectorSchema.of(List.of());

  private final Segment segment;
  private final boolean checksSparseOrder;
  private int checkedRows;
  private int checkedUpdates;

  /** How many of the checked rows have each vector. */
  private List<VectorCount> counts;

  private SegmentChecker(Segment segment, boolean checksSparseOrder) {
    this.segment = segment;
    this.checksSparseOrder = checksSparseOrder;
    counts =
        Collections.nCopies(segment.layout().slots().size(), new VectorCount(0, Integer.MAX_VALUE));
  }

  /** Returns a checker that starts at the first row. */
  public static SegmentChecker of(Segment segment) {
    return new SegmentChecker(segment, true);
  }

  /** Like {@link #of}, but accepts the damage to sparse vectors that an upgrade repairs. */
  public static SegmentChecker beforeRepair(Segment segment) {
    return new SegmentChecker(segment, false);
  }

  /** Returns a checker of what is written from now on. */
  static SegmentChecker atEnd(Segment segment) {
    var checker = of(segment);
    checker.checkedRows = segment.rowCount();
    checker.checkedUpdates = segment.updates().current().count();
    checker.counts = segment.vectorCounts();
    return checker;
  }

  /**
   * Runs a check, and reports any runtime exception as corruption of {@code subject}. The file
   * readers do not validate their input, so corrupt data can cause any exception.
   */
  public static void attempt(Path subject, Runnable check) {
    try {
      check.run();
    } catch (StorageException | RejectedException e) {
      throw e;
    } catch (RuntimeException e) {
      var detail = Objects.requireNonNullElse(e.getMessage(), e.toString());
      throw new StorageException(new StorageFailure.Corrupt(subject, 0, detail), e);
    }
  }

  /** Checks the rows and payload updates that are new. Only the writer may check a growing one. */
  public void checkPoints() {
    if (checkedRows < segment.rowCount()) {
      attempt(segment.place().folder(), this::checkRows);
    }
    if (checkedUpdates < segment.updates().current().count()) {
      attempt(segment.place().folder(), this::checkUpdates);
    }
  }

  /** Checks the graphs and inverted indexes. An error names the file, which can be rebuilt. */
  public void checkVectorIndexes() {
    int rows = segment.rowCount();
    for (var vectors : segment.vectors()) {
      for (var graph : vectors.graphs()) {
        attempt(
            graph.file().path(),
            () -> require(graph.isValid(), "a graph links to rows that do not exist"));
      }
      var files = vectors.indexFiles();
      for (var encoding : WeightEncoding.values()) {
        var postings = files.get(SegmentFiles.postings(vectors.field(), encoding));
        if (postings != null) {
          attempt(postings.path(), () -> checkPostings(postings, encoding));
        }
      }
      var name = SegmentFiles.means(vectors.field());
      var means = files.get(name);
      if (means != null) {
        long meanBytes = (long) vectors.field().size() * Float.BYTES;
        attempt(means.path(), () -> checkCount(name, means.lengthBytes(), meanBytes, rows));
      }
    }
  }

  private void checkPostings(AppendFile file, WeightEncoding encoding) {
    require(
        PostingsFile.isValid(file.whole(), segment.rowCount(), encoding),
        "the inverted index does not match the rows");
  }

  /** Checks that the files of a vector have one record per row. */
  public static void checkLengths(VectorField field, int rows, ToLongFunction<String> lengths) {
    var name = field.isPlain() ? SegmentFiles.vectors(field) : SegmentFiles.ends(field);
    long recordBytes = field.isPlain() ? field.encoding().bytes(field.size()) : Long.BYTES;
    checkCount(name, lengths.applyAsLong(name), recordBytes, rows);
  }

  /** Returns the number of records in a file, which must not end within one. */
  public static int records(String name, long lengthBytes, long recordBytes) {
    require(lengthBytes % recordBytes == 0, "`" + name + "` ends within a record");
    return Math.toIntExact(lengthBytes / recordBytes);
  }

  private static void checkCount(String name, long lengthBytes, long recordBytes, int rows) {
    int records = records(name, lengthBytes, recordBytes);
    if (records != rows) {
      throw new IllegalArgumentException(
          "`%s` has %d records for %d rows".formatted(name, records, rows));
    }
  }

  private void checkRows() {
    int end = segment.rowCount();
    var rows = segment.rows();
    int strideBytes = RowMetadataFile.strideBytes(counts.size());
    checkCount(SegmentFiles.ROWS, rows.file().lengthBytes(), strideBytes, end);
    var counted = new ArrayList<VectorCount>();
    for (int slot = 0; slot < counts.size(); slot++) {
      checkVectors(segment.vectors(slot), end);
      counted.add(count(slot, end));
    }
    require(counted.equals(segment.vectorCounts()), "the vector counts do not match the rows");
    boolean isSorted = segment.order().isSorted();
    for (int row = checkedRows; row < end; row++) {
      require(
          !isSorted || row == 0 || rows.compareIds(row - 1, rows, row) <= 0,
          "the rows of a sorted segment are out of order");
      if (rows.payloadLength(row) > 0) {
        checkPayload(segment.originalPayload(row), rows.stamp(row));
      }
    }
    counts = counted;
    checkedRows = end;
  }

  private VectorCount count(int slot, int end) {
    int rows = counts.get(slot).rows();
    int firstMissing = counts.get(slot).firstMissing();
    for (int row = checkedRows; row < end; row++) {
      if (segment.rows().hasVector(row, slot)) {
        rows++;
      } else {
        firstMissing = Math.min(firstMissing, row);
      }
    }
    return new VectorCount(rows, firstMissing);
  }

  private void checkVectors(VectorFieldStorage vectors, int end) {
    var field = vectors.field();
    var files = vectors.rowFiles();
    checkLengths(field, end, name -> Objects.requireNonNull(files.get(name)).lengthBytes());
    if (field.isPlain()) {
      return;
    }
    boolean isSparse = field.shape() instanceof VectorShape.Sparse;
    long unitBytes = isSparse ? SPARSE_ENTRY_BYTES : field.encoding().bytes(field.size());
    var stored = SegmentFiles.variableRows(field, files);
    var violation =
        "`" + SegmentFiles.ends(field) + "` does not match `" + SegmentFiles.vectors(field) + "`";
    for (int row = checkedRows; row < end; row++) {
      require(stored.end(row) >= stored.begin(row) && stored.end(row) % unitBytes == 0, violation);
    }
    require(stored.begin(end) == stored.content().lengthBytes(), violation);
    for (int row = checkedRows; isSparse && checksSparseOrder && row < end; row++) {
      require(
          SparseVectorRows.isOrdered(stored.get(row)),
          "the indices of a sparse vector are out of order");
    }
  }

  private void checkUpdates() {
    var updated = segment.updates().current();
    for (; checkedUpdates < updated.count(); checkedUpdates++) {
      checkPayload(
          updated.ofUpdate(checkedUpdates), segment.rows().stamp(updated.targetOf(checkedUpdates)));
    }
  }

  private void checkPayload(StoredPayload stored, Stamp existence) {
    int length = stored.length();
    if (length == 0) {
      return;
    }
    long offset = stored.offsetBytes();
    long room = stored.file().file().lengthBytes() - length;
    require(offset >= 0 && offset < room, "a row points beyond the end of `payloads`");
    var bytes = stored.file().read(offset, length);
    int end = CborValidator.objectEnd(bytes);
    require(end > 0 && (end < length) == stored.hasFieldTimestamps(), "a payload is malformed");
    if (end < length) {
      FieldWriteTimestamps.decode(
          existence,
          !segment.layout().tombstones(),
          Arrays.copyOfRange(bytes, end, length),
          NO_VECTORS);
    }
  }
}
