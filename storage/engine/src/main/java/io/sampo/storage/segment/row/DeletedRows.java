package io.sampo.storage.segment.row;

import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteBuffer;
import java.util.Objects;

/**
 * Tracks which operation deleted or overwrote each row of a segment: in memory for readers, and on
 * disk as a log of 16-byte (row, operation) records. Unlike a mapped array, a log is checksummed
 * like every other file and can be truncated to the last flush.
 *
 * <p>One writer thread, any number of readers.
 */
public final class DeletedRows {
  private static final long CHUNK = 1L << 20;
  private static final int RECORD = 16;

  private final AppendFile log;
  private final SparseLongColumn deletedBy = new SparseLongColumn();
  private final WriteBuffer batch = new WriteBuffer(RECORD * 64);
  private int count;

  /** Number of records in the log, published to other threads. */
  private volatile int written;

  /** Creates the log, or opens and reads that of a segment with this many rows. */
  public DeletedRows(AppendFile.Opener files, String name, int rows) {
    log = files.open(name, CHUNK);
    for (; count < log.lengthBytes() / RECORD; count++) {
      deletedBy.set(Objects.checkIndex(deletedRow(count), rows), deletingOperation(count));
    }
    written = count;
  }

  public AppendFile file() {
    return log;
  }

  /** Returns the number of the operation that deleted the row, or 0 if the row is live. */
  public long deletedBy(int row) {
    return deletedBy.get(row);
  }

  /** Returns true if the row was not yet deleted as of {@code operation}. */
  public boolean isAlive(int row, long operation) {
    var end = deletedBy.get(row);
    return end == 0 || end > operation;
  }

  /** Marks a row as deleted by {@code operation}. Readers of earlier states still see the row. */
  public void end(int row, long operation) {
    if (deletedBy.get(row) != 0) {
      throw StorageException.corrupt(log.path(), log.lengthBytes(), "a row is deleted twice");
    }
    deletedBy.set(row, operation);
    batch.putLong(row);
    batch.putLong(operation);
    count++;
  }

  /** Appends the buffered deletions to the log. */
  public void write() {
    if (!batch.isEmpty()) {
      batch.drainTo(log);
      written = count;
    }
  }

  /** Returns the number of deletions in the log. Thread-safe. */
  public int written() {
    return written;
  }

  /** Returns the number of entries at the start of the log that are not after an operation. */
  public int countUpTo(long operation) {
    int entries = written;
    while (entries > 0 && deletingOperation(entries - 1) > operation) {
      entries--;
    }
    return entries;
  }

  /** Returns the row deleted by entry {@code index} of the deletion log. */
  public int deletedRow(int index) {
    log.verify((long) index * RECORD, RECORD);
    return unverifiedRow(index);
  }

  /** Like {@link #deletedRow}, for estimates. */
  public int unverifiedRow(int index) {
    var at = (long) index * RECORD;
    return (int) log.chunk((int) (at / CHUNK)).get(LONG, at % CHUNK);
  }

  /** Returns the operation number in entry {@code index} of the deletion log. */
  public long deletingOperation(int index) {
    var at = (long) index * RECORD;
    log.verify(at, RECORD);
    return log.chunk((int) (at / CHUNK)).get(LONG, at % CHUNK + Long.BYTES);
  }

  /** Returns the number of deleted rows, including buffered ones. Writer thread only. */
  public int count() {
    return count;
  }
}
