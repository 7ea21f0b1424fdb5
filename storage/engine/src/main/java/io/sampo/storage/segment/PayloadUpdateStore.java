package io.sampo.storage.segment;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.row.IntColumn;
import io.sampo.storage.segment.row.PayloadFile;
import java.lang.invoke.VarHandle;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Stores the payload updates of a segment. An update replaces a row's payload without moving the
 * row, so its vectors and graph links stay valid. Updates are numbered from 0 in write order. A
 * merge or a {@link io.sampo.storage.segment.write.PayloadCompaction} folds them into a new
 * segment.
 *
 * <p>One writer thread. Any thread may read through {@link #current}.
 */
public final class PayloadUpdateStore {
  /**
   * Maximum size of a batch of payload updates. It is small because a filter on an updated field
   * may have to wait until the batch is indexed.
   */
  private static final long BATCH_BYTES = 256L << 10;

  /**
   * Number of bits in the hash of a payload key. It limits the bitmap of changed keys to 128 KiB.
   */
  private static final int KEY_HASH_BITS = 20;

  private final Segment segment;
  private final DeltaPayloadIndexes indexes;

  /**
   * For each updated row, the log position of its latest payload update. Each log record points to
   * the row's previous update.
   */
  private final IntColumn newest = new IntColumn();

  private final RoaringBitmap changedKeys = new RoaringBitmap();
  private volatile @Nullable PayloadUpdateLog log;
  private volatile PointInTimePayloadReader current;
  private PayloadUpdateLog.@Nullable Batch batch;

  PayloadUpdateStore(Segment segment) {
    this.segment = segment;
    indexes = new DeltaPayloadIndexes(segment);
    current =
        new PointInTimePayloadReader(segment, 0, new RoaringBitmap(), new RoaringBitmap(), 0, 0);
  }

  /** Loads the log if the segment has one. */
  void open(SegmentFiles files) {
    if (files.extents().containsKey(SegmentFiles.UPDATES)) {
      log = PayloadUpdateLog.open(segment.place(), files);
      log().forEachKey(changedKeys::add);
      publish();
      log().records().useSectorChecksums();
    }
  }

  /** Returns an immutable view of the segment's payloads, with all updates written so far. */
  public PointInTimePayloadReader current() {
    return current;
  }

  /**
   * Buffers a new payload for a row. A row may be updated only once between two calls of {@link
   * #write}.
   *
   * @param keys the top-level keys in which it differs from the row's current payload
   */
  public void add(
      int row, long operation, Segment.Content content, Set<String> keys, UsageCounter tally) {
    if (log == null) {
      log = PayloadUpdateLog.create(segment.place());
    }
    if (batch == null) {
      batch = log().new Batch();
    }
    batch.add(row, current.updateOf(row), operation, content, current.of(row).length());
    for (var key : keys) {
      if (changedKeys.checkedAdd(hash(key))) {
        batch.addKey(hash(key));
      }
    }
    if (batch.bytes() >= BATCH_BYTES) {
      write(tally);
    }
  }

  /** Writes the buffered updates, and brings their indexes up to date. */
  public void write(UsageCounter tally) {
    if (batch != null && batch.bytes() > 0) {
      batch.write(tally);
      publish();
    }
    index();
  }

  /** Indexes pending payload updates, to spare the next filtered read that work. Thread-safe. */
  public void index() {
    if (current.count() > 0 && !lacksMemory()) {
      indexes.covering(current);
    }
  }

  /** Returns true if there is too little memory to keep the updates indexed. Thread-safe. */
  public boolean lacksMemory() {
    return indexes.lacksMemory(current);
  }

  private void publish() {
    var written = log();
    var rows = current.updatedRows().clone();
    long replacedBytes = current.replacedBytes();
    long addedBytes = written.payloads().file().lengthBytes();
    VarHandle.releaseFence(); // publish the log before readers can find its updates
    for (int update = current.count(); update < written.count(); update++) {
      int row = written.row(update);
      require(
          row >= 0
              && row < segment.rowCount()
              && written.previous(update) == (rows.checkedAdd(row) ? -1 : newest.get(row)),
          "a payload update does not match its row");
      newest.set(row, update);
      replacedBytes += PayloadFile.storedBytes(written.replacedLength(update));
    }
    current =
        new PointInTimePayloadReader(
            segment, written.count(), rows, changedKeys.clone(), addedBytes, replacedBytes);
  }

  /**
   * Returns the index of the row's newest payload update among the segment's first {@code count}
   * updates. The row must have such an update.
   */
  int lastOf(int row, int count) {
    int update = newest.get(row);
    VarHandle.acquireFence();
    while (update >= count) {
      update = log().previous(update);
    }
    return update;
  }

  /** Hashes a top-level key. The log stores these values, so the function must not change. */
  static int hash(String key) {
    return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - KEY_HASH_BITS);
  }

  PayloadUpdateLog log() {
    return Objects.requireNonNull(log);
  }

  DeltaPayloadIndexes indexes() {
    return indexes;
  }

  /** Returns the size of the log. Thread-safe. */
  public long bytes() {
    var open = log;
    return open == null ? 0 : open.bytes();
  }

  public Map<String, AppendFile> files() {
    var open = log;
    return open == null ? Map.of() : open.files();
  }

  /** Frees the batch buffers. Call between operations. */
  public void releaseBuffers() {
    batch = null;
  }
}
