package io.sampo.storage.segment;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.SegmentMergeInputGraph;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.memory.CachedFiles;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.memory.PageCacheControl;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.SegmentFiles.Layout;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.row.DeletedRows;
import io.sampo.storage.segment.row.PayloadFile;
import io.sampo.storage.segment.row.RowMetadataFile;
import io.sampo.storage.segment.row.RowsSortedByPointId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of point rows with their own files and indexes. Rows are immutable: one operation appends a
 * row, and a later one may supersede or delete it. The appendable segment receives rows through
 * {@link SegmentAppender}; a sealed segment only records deletions and {@link PayloadUpdateStore}.
 *
 * <p>One writer thread. Any thread may read the rows below the bound of its view.
 */
public final class Segment implements AutoCloseable {
  /** The id table is charged in steps, so that most writes avoid the budget's lock. */
  private static final long ID_TABLE_STEP_BYTES = 16 << 10;

  private final int number;
  private final SegmentIo place;
  private final Layout layout;
  private final RowMetadataFile rows;
  private final PayloadFile payloads;
  private final List<VectorFieldStorage> vectors;
  private final DeletedRows deleted;
  private final PayloadUpdateStore updates = new PayloadUpdateStore(this);

  /** The id index; {@code null} only while {@link #rebuildIds} holds {@link #rebuildingIds}. */
  private volatile @Nullable PointIdIndex ids;

  private final Object rebuildingIds = new Object();
  private final RowsSortedByPointId order;
  private final ReshardingRowFilterCache ranges;
  private final PackedCodesCache packedCodes;
  private volatile SegmentPayloadIndexes indexes = SegmentPayloadIndexes.empty();
  private final SegmentIndexFiles indexFiles = new SegmentIndexFiles(this);
  private volatile boolean isDirectorySynced;
  private final UnindexedRowVisibilityTracker seen = new UnindexedRowVisibilityTracker();
  private final DeletedBytesCounter deadBytes = new DeletedBytesCounter();
  private final CachedFiles cache = new CachedFiles();
  private volatile boolean sealed;
  private volatile @Nullable IndexCheck indexCheck = IndexCheck.NONE;
  private final Reservation memory;
  private final AtomicLong footprintBytes = new AtomicLong();
  private final AtomicLong idTableBytes = new AtomicLong();
  private volatile boolean isReleased;
  private final Map<ExpiredRows.Use, ExpiredRows> expired = new ConcurrentHashMap<>();
  private int rowCount;
  private @Nullable SegmentChecker checker;

  /** Creates or opens the files. Those of the {@code logs} grow even in a sealed segment. */
  private Segment(
      int number,
      SegmentIo place,
      Layout layout,
      AppendFile.Opener files,
      AppendFile.Opener logs,
      boolean sorted,
      boolean sealed) {
    this.number = number;
    this.place = place;
    this.memory = place.memory();
    this.layout = layout;
    rows = new RowMetadataFile(files, SegmentFiles.ROWS, layout.slots().size());
    payloads = new PayloadFile(files, SegmentFiles.PAYLOADS);
    vectors =
        layout.slots().stream().map(field -> VectorFieldStorage.of(place, files, field)).toList();
    deleted = new DeletedRows(logs, SegmentFiles.DELETED, rows.rows());
    this.sealed = sealed;
    rowCount = rows.rows();
    ids = new PointIdToRowTable(rows, 0);
    order = new RowsSortedByPointId(rows, sorted);
    ranges = new ReshardingRowFilterCache(rows::id);
    packedCodes = new PackedCodesCache(place);
    // Payloads need none, because each has its own checksum.
    rows.file().useSectorChecksums();
    deleted.file().useSectorChecksums();
    vectors.forEach(slot -> slot.rowFiles().values().forEach(AppendFile::useSectorChecksums));
  }

  public static Segment create(int number, SegmentIo place, Layout layout) {
    place.disk().createFolder(place.folder());
    var created = new Segment(number, place, layout, place::create, place::create, false, false);
    created.indexes = SegmentPayloadIndexes.empty(place.memory());
    created.reserveFootprint();
    return created;
  }

  /**
   * Opens the segment that a manifest entry describes. Verifies the checksums of files that can
   * still be appended to, but not of sealed files. Does not load payload indexes.
   */
  public static Segment open(SegmentIo place, Manifest.SegmentEntry entry, Layout layout) {
    var logs = place.growing(entry.files());
    var files = entry.sealed() ? place.sealed(entry.files()) : logs;
    var opened =
        new Segment(entry.number(), place, layout, files, logs, entry.sorted(), entry.sealed());
    opened.isDirectorySynced = true;
    try {
      opened.load(entry);
    } catch (RuntimeException e) {
      opened.close();
      throw e;
    }
    opened.reserveFootprint();
    return opened;
  }

  private void load(Manifest.SegmentEntry entry) {
    var files = entry.files();
    indexCheck = entry.check();
    openIds(files);
    updates.open(files);
    for (int slot = 0; slot < vectors.size(); slot++) {
      if (entry.counts().isEmpty()) {
        vectors(slot).countIn(rows, slot);
      } else {
        var count = entry.counts().get(slot);
        vectors(slot).added(count.rows(), count.firstMissing());
      }
    }
    vectors.forEach(slot -> slot.openIndex(place, files));
  }

  /** Maps the id index, or builds it in memory if the segment has no file for it. */
  private void openIds(SegmentFiles files) {
    var stored = sealed ? indexFiles.open(files) : null;
    if (stored != null) {
      useIds(stored);
    } else {
      ids = buildIds();
    }
  }

  private PointIdIndex buildIds() {
    var table = new PointIdToRowTable(rows, rowCount);
    IntStream.range(0, rowCount).forEach(table::put);
    return table;
  }

  /** Replaces a sealed segment's damaged id index with one in memory. Lookups wait meanwhile. */
  void rebuildIds() {
    synchronized (rebuildingIds) {
      var usable = ids;
      ids = null;
      try {
        order.use(new RowsSortedByPointId.Sorted(0, null));
        rows.file().verify();
        usable = buildIds();
      } finally {
        ids = usable;
      }
    }
    reserveIdTable();
  }

  /** Stops using the vector index that this file belongs to, and returns its file names. */
  List<String> dropVectorIndex(String name) {
    for (var slot : vectors) {
      var files = slot.indexFiles();
      if (files.containsKey(name)) {
        slot.dropIndex();
        files.values().forEach(file -> PageCacheControl.reset(file.whole()));
        files.values().forEach(AppendFile::close);
        return List.copyOf(files.keySet());
      }
    }
    return List.of();
  }

  void useIds(PointIdFile stored) {
    ids = stored;
    order.use(stored.order());
    memory.shrink(idTableBytes.getAndSet(0));
  }

  /**
   * Charges the growth of the in-memory id table to the budget. The table is outside the heap, but
   * the JVM limits such memory to the heap's size too. Writer thread only.
   */
  public void reserveIdTable() {
    long missingBytes = ids().anonymousBytes() - idTableBytes.get();
    if (missingBytes >= ID_TABLE_STEP_BYTES) {
      idTableBytes.addAndGet(missingBytes);
      memory.force(missingBytes);
    }
  }

  long idTableBytes() {
    return idTableBytes.get();
  }

  /** Indexes an appended row by its id. Returns the id's previous row, or -1. */
  public int indexId(int row) {
    return ((PointIdToRowTable) ids()).put(row);
  }

  private void reserveFootprint() {
    reserve(ShardHeapOverhead.ofSegment(layout.slots()));
    reserveIdTable();
  }

  Stream<SparseFieldStorage> sparseVectors() {
    return vectors.stream()
        .filter(SparseFieldStorage.class::isInstance)
        .map(SparseFieldStorage.class::cast);
  }

  /** Opens each payload index in {@code wanted} that has a file. The others stay unloaded. */
  public void readIndexes(Map<JsonPath, FieldSchema> wanted) {
    indexes = SegmentPayloadIndexes.empty(memory);
    // Register all payload indexes before loading any. Their order determines which field the
    // per-tenant (payload_m) graph groups rows by.
    var pending = new SegmentPayloadIndexes.Failure(new IllegalStateException("not loaded yet"), 0);
    wanted.forEach((field, schema) -> indexes.unload(field, schema, pending));
    indexFiles.load(wanted);
  }

  public int number() {
    return number;
  }

  public SegmentIo place() {
    return place;
  }

  public Layout layout() {
    return layout;
  }

  public RowMetadataFile rows() {
    return rows;
  }

  public PackedCodesCache packedCodes() {
    return packedCodes;
  }

  public DeletedRows deleted() {
    return deleted;
  }

  public PayloadUpdateStore updates() {
    return updates;
  }

  Reservation memory() {
    return memory;
  }

  public SegmentIndexFiles indexFiles() {
    return indexFiles;
  }

  public CachedFiles cache() {
    return cache;
  }

  public PointIdIndex ids() {
    var index = ids;
    if (index != null) {
      return index;
    }
    synchronized (rebuildingIds) {
      return Objects.requireNonNull(ids);
    }
  }

  public RowsSortedByPointId order() {
    return order;
  }

  ReshardingRowFilterCache ranges() {
    return ranges;
  }

  /** Returns the finder of expired rows. Only a collection with expiry ever creates one. */
  ExpiredRows expired(ExpiredRows.Use use) {
    return expired.computeIfAbsent(use, _ -> new ExpiredRows(this));
  }

  /** Charges heap that lives as long as this segment to the budget. Thread-safe. */
  void reserve(long bytes) {
    memory.force(bytes);
    footprintBytes.addAndGet(bytes);
    if (isReleased) {
      memory.shrink(footprintBytes.getAndSet(0));
    }
  }

  public SegmentPayloadIndexes indexes() {
    return indexes;
  }

  public PayloadFile payloads() {
    return payloads;
  }

  /** Returns the storage of each vector field, in slot order. */
  public List<VectorFieldStorage> vectors() {
    return vectors;
  }

  public VectorFieldStorage vectors(int slot) {
    return vectors.get(slot);
  }

  /**
   * Builds and checks the vector indexes of a sealed segment that is not yet published.
   *
   * @param known returns the source segments' graphs for a field, whose links may be reused
   * @throws java.util.concurrent.CancellationException if the build is cancelled
   */
  public IndexCheck indexVectors(
      VectorIndexPolicy indexing,
      Function<VectorField, List<SegmentMergeInputGraph>> known,
      GraphBuildParallelLoop workers) {
    var sum = IndexCheck.NONE;
    for (int slot = 0; slot < vectors.size(); slot++) {
      var field = layout.slots().get(slot);
      var build =
          new VectorFieldStorage.IndexBuild(
              place, indexing.of(this), rowsWith(slot, rowCount), known.apply(field), workers);
      sum = sum.plus(vectors(slot).buildIndex(build));
    }
    return sum;
  }

  int[] rowsWith(int slot, int bound) {
    return IntStream.range(0, bound).filter(row -> rows.hasVector(row, slot)).toArray();
  }

  /** Returns how the vector indexes did, or {@code null} until the {@link VectorAudit} has run. */
  public @Nullable IndexCheck indexCheck() {
    return indexCheck;
  }

  public void setIndexCheck(IndexCheck check) {
    indexCheck = check;
  }

  /** Returns the check unless it has failed or is yet to run, in which case an opening runs it. */
  public @Nullable IndexCheck settledCheck() {
    var check = indexCheck;
    return check == null || check.needsRebuild() ? null : check;
  }

  public boolean needsRebuild() {
    var check = indexCheck;
    return check != null && check.needsRebuild();
  }

  /** Returns, for each vector field, how many rows have that vector. Writer thread only. */
  public List<Manifest.VectorCount> vectorCounts() {
    return vectors.stream().map(VectorFieldStorage::vectorCount).toList();
  }

  /**
   * Has each row and index verified again at its next use. The checks of an opening, a merge or a
   * scrub must not count as a first use, which may follow days later.
   */
  public void forgetVerified() {
    files().values().forEach(AppendFile::forgetVerified);
    vectors.forEach(slot -> slot.verifier().forget());
    indexes.forgetVerified();
  }

  /** Checks the structure of the rows and payload updates that are new. Writer thread only. */
  public void checkWritten() {
    if (checker == null) {
      checker = SegmentChecker.of(this);
    }
    checker.checkPoints();
  }

  /** Records that the structure of all that is written has been checked. Writer thread only. */
  public void markChecked() {
    checker = SegmentChecker.atEnd(this);
  }

  /** Returns the number of fully written rows. Writer thread only. */
  public int rowCount() {
    return rowCount;
  }

  void rowCount(int rows) {
    rowCount = rows;
  }

  public boolean isSealed() {
    return sealed;
  }

  /** Returns the tracker of rows hidden from clients until indexed. Writer thread only. */
  public UnindexedRowVisibilityTracker seen() {
    return seen;
  }

  /** Seals the segment against further appends. */
  public void seal() {
    growingFiles().forEach(AppendFile::seal);
    vectors.forEach(slot -> slot.verifier().forget());
    sealed = true;
  }

  /** Returns the number of live rows. Writer thread only. */
  public int liveCount() {
    return rowCount - deleted.count();
  }

  /** Returns the total size of rows, payloads and vectors. Writer thread only. */
  public long bytes() {
    return rows.file().lengthBytes()
        + payloads.file().lengthBytes()
        + updates.bytes()
        + vectors.stream().mapToLong(slot -> lengthBytes(slot.rowFiles())).sum();
  }

  /** Returns the part of {@link #bytes} that belongs to deleted rows. Thread-safe. */
  public long deadBytes() {
    return deadBytes.of(this);
  }

  /** Returns the size of all files. Thread-safe. */
  public long diskBytes() {
    return lengthBytes(files());
  }

  private static long lengthBytes(Map<String, AppendFile> files) {
    return files.values().stream().mapToLong(AppendFile::lengthBytes).sum();
  }

  /**
   * Returns the row's original payload, without later payload updates. This is the version that
   * {@link #indexes} covers.
   */
  Payload payload(int row, UsageCounter tally) {
    return originalPayload(row).read(tally).payload();
  }

  /**
   * Returns a verified copy of the row's vector in the field at index {@code slot}. It must exist.
   */
  public VectorValue vector(int slot, int row, UsageCounter tally) {
    vectors.get(slot).verify(row);
    tally.vectorsRead(vectors.get(slot).memory(row).byteSize());
    return vectors.get(slot).get(row);
  }

  /**
   * A row's payload and its encoded {@link io.sampo.storage.segment.field.FieldWriteTimestamps},
   * which may be empty.
   */
  public record Content(Payload payload, byte[] fieldTimestamps) {
    static final byte[] NO_CELLS = {};
    public static final Content EMPTY = new Content(Payload.EMPTY, NO_CELLS);
  }

  /** Locates the payload that the row was written with. Updates may have replaced it. */
  public StoredPayload originalPayload(int row) {
    int length = rows.payloadLength(row);
    if (length == 0 && payloads.file().lengthBytes() > 0) {
      rows.verify(row); // no payload's checksum will confirm this length
    }
    return new StoredPayload(
        payloads,
        rows.payloadOffset(row),
        length,
        rows.hasFieldTimestamps(row),
        rows.operation(row));
  }

  /** Prefetches what follows a row's metadata and payload, for a reader that goes through them. */
  public void readPayloadsAhead(int row) {
    if (cache.hasColdParts()) {
      rows.readAhead(row);
      long bytes = PayloadFile.storedBytes(rows.payloadLength(row));
      MappedFilePrefetcher.readAhead(payloads.file().whole(), rows.payloadOffset(row), bytes);
    }
  }

  /** Prefetches the vectors of some rows and what follows, for a reader that goes through them. */
  public void readVectorsAhead(int slot, int row, int count) {
    if (cache.hasColdParts() && vectors.get(slot) instanceof DenseFieldStorage dense) {
      long stride = dense.rows().strideBytes();
      MappedFilePrefetcher.readAhead(dense.rows().file().whole(), row * stride, count * stride);
    }
  }

  /** Returns the id's newest row below {@code bound}, live or deleted, or -1. */
  int find(PointId id, int bound) {
    var index = ids();
    var row = index.newest(id);
    while (row >= bound) {
      row = index.older(row);
    }
    return row;
  }

  private List<AppendFile> growingFiles() {
    var files = new ArrayList<AppendFile>();
    files.add(rows.file());
    files.add(payloads.file());
    vectors.forEach(slot -> files.addAll(slot.rowFiles().values()));
    return files;
  }

  /** Returns all files of the segment by name. */
  public Map<String, AppendFile> files() {
    var files = new LinkedHashMap<String, AppendFile>();
    files.put(SegmentFiles.ROWS, rows.file());
    files.put(SegmentFiles.PAYLOADS, payloads.file());
    vectors.forEach(slot -> files.putAll(slot.rowFiles()));
    files.put(SegmentFiles.DELETED, deleted.file());
    files.putAll(updates.files());
    vectors.forEach(slot -> files.putAll(slot.indexFiles()));
    files.putAll(indexFiles.files());
    return files;
  }

  /** Fsyncs the segment directory, on the first call only. Runs on the flush executor. */
  public void fsyncDirectoryOnce() {
    if (!isDirectorySynced) {
      place.disk().forceFolder(place.folder());
      isDirectorySynced = true;
    }
  }

  /** Releases the segment's memory reservation. Running reads are unaffected. Idempotent. */
  public void releaseMemory() {
    isReleased = true;
    memory.shrink(footprintBytes.getAndSet(0) + idTableBytes.getAndSet(0));
    indexes.release();
    updates.indexes().release();
    packedCodes.close();
    sparseVectors().forEach(SparseFieldStorage::releaseMemory);
  }

  /** Closes the files for writing. Running reads are unaffected. */
  @Override
  public void close() {
    indexFiles.close();
    releaseMemory();
    files().values().forEach(AppendFile::close);
  }

  /** Closes the segment and deletes its files, whose space returns after their last reader. */
  public void delete() {
    close();
    place.disk().delete(place.folder());
    place.unmapper().retireSegment(place.folder(), diskBytes());
  }
}
