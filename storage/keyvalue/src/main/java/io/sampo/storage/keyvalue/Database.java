package io.sampo.storage.keyvalue;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.system.Preallocation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteOptions;
import org.jspecify.annotations.Nullable;

/**
 * The open LevelDB of a {@link LevelDbStore}. Methods throw {@link StorageException}. Not
 * thread-safe.
 *
 * <p>The native library maps its files, so an I/O error in it ends the process. It is therefore
 * given only files that were just verified, and a memtable that never fills. After the opening it
 * then starts no compaction for writes, and touches only the end of one log. That end gets its disk
 * blocks before each write, because another process can fill the disk at any moment.
 */
final class Database implements AutoCloseable {
  /** The largest memtable that the native library accepts. It allocates only what it uses. */
  private static final int NATIVE_WRITE_BUFFER_BYTES = 1 << 30;

  /** The native library extends its log with holes of up to this size, and maps them. */
  private static final int MAPPING_BYTES = 1 << 20;

  /** An upper bound for the type and the two lengths that a change adds to the log. */
  private static final long CHANGE_OVERHEAD_BYTES = 11;

  /** An upper bound for the headers and the padding of a batch, and for its stamp. */
  private static final int BATCH_OVERHEAD_BYTES = 72;

  /** Each further block of 32 KiB that a batch reaches adds a header of 7 bytes. */
  private static final int BYTES_PER_HEADER_BYTE = 4096;

  private static final int PROBE_BYTES = 64 << 10;

  private final Disk disk;
  private final Path folder;
  private final DB db;

  /** Null with the Java library. */
  private @Nullable Path mappedLog;

  private long mappedBytes;

  /** The end of the blocks that were reserved since the library last extended the log. */
  private long reservedBytes;

  // The end of the log's last record lies between these two.
  private long writtenBytes;
  private long maxLoggedBytes;

  private Database(Disk disk, Path folder, boolean isNative, int writeBufferBytes) {
    this.disk = disk;
    this.folder = folder;
    try {
      db = LevelDb.open(folder, isNative, writeBufferBytes);
    } catch (IOException | DBException e) {
      throw StorageException.ofLevelDb(folder, e);
    }
  }

  /** Opens a database, and checks that the library has found its last batch. */
  static Database open(LevelDbFiles files, BatchStamp last) {
    boolean isNative = files.isNative();
    int bufferBytes = isNative ? NATIVE_WRITE_BUFFER_BYTES : LevelDb.WRITE_BUFFER_BYTES;
    var database = new Database(files.disk(), files.folder(), isNative, bufferBytes);
    try {
      var stamp = last.toChange();
      var _ = database.get(stamp.key(), value -> Arrays.equals(value, stamp.value()));
      files.disk().forceFolder(files.folder());
      database.mappedLog = isNative ? files.logs().getLast() : null;
      return database;
    } catch (RuntimeException e) {
      database.close();
      throw e;
    }
  }

  /** Fills an empty folder with a durable database that has the entries of a copy. */
  static void build(Disk disk, Path folder, boolean isNative, StoreCopy from) {
    try (var database = new Database(disk, folder, isNative, LevelDb.WRITE_BUFFER_BYTES)) {
      from.export(database::write);
    }
    disk.forceFolder(folder);
  }

  boolean isNative() {
    return mappedLog != null;
  }

  /** Returns the size of the keys and values that were written since the opening. */
  long writtenBytes() {
    return writtenBytes;
  }

  /** Returns the value of a key that must exist. */
  byte[] get(byte[] key, Predicate<byte[]> isExpected) {
    byte[] value;
    try {
      value = db.get(key, new ReadOptions().verifyChecksums(true));
    } catch (RuntimeException e) {
      throw StorageException.ofLevelDb(folder, e);
    }
    if (value == null || !isExpected.test(value)) {
      throw StorageException.corrupt(folder, 0, "an entry does not match its checksum");
    }
    return value;
  }

  /**
   * Throws if the log is shorter than its mapping, or unreadable where the library will put a
   * batch. Call it before that batch is written.
   */
  void probe(List<KeyValueBatch.Change> changes) {
    if (mappedLog != null) {
      long endBytes = Math.min(mappedBytes, maxLoggedBytes + maxLogBytes(changes));
      try (var log = disk.open(mappedLog)) {
        if (log.size() < mappedBytes) {
          throw StorageException.corrupt(mappedLog, log.size(), "the file was truncated");
        }
        var buffer = ByteBuffer.allocate(Math.clamp(endBytes - writtenBytes, 0, PROBE_BYTES));
        for (long at = writtenBytes; at < endBytes; at += PROBE_BYTES) {
          log.read(buffer.clear().limit((int) Math.min(PROBE_BYTES, endBytes - at)), at);
        }
      }
    }
  }

  /** Returns an upper bound for what a batch adds to the log, with or without its stamp. */
  static long maxLogBytes(List<KeyValueBatch.Change> changes) {
    long bytes = KeyValueBatch.sizeBytes(changes) + CHANGE_OVERHEAD_BYTES * changes.size();
    return bytes + bytes / BYTES_PER_HEADER_BYTE + BATCH_OVERHEAD_BYTES;
  }

  /** Writes a batch atomically and durably. */
  void write(List<KeyValueBatch.Change> changes) {
    try (var batch = db.createWriteBatch()) {
      for (var change : changes) {
        var value = change.value();
        if (value == null) {
          batch.delete(change.key());
        } else {
          batch.put(change.key(), value);
        }
      }
      reserveLog(changes);
      var options = new WriteOptions().sync(true);
      // Opening for writing fails once an error has made the file system read-only.
      disk.open(folder.resolve(LevelDb.CURRENT)).close();
      db.write(batch, options);
    } catch (IOException | DBException e) {
      throw StorageException.ofLevelDb(folder, e);
    }
    writtenBytes += KeyValueBatch.sizeBytes(changes);
    maxLoggedBytes += maxLogBytes(changes);
    long sizeBytes = mappedLog == null ? 0 : ImmutableFileOperations.size(mappedLog);
    if (sizeBytes > mappedBytes) {
      mappedBytes = sizeBytes;
      reservedBytes = 0;
    }
  }

  /** Covers all that the library can have mapped after a batch. */
  private void reserveLog(List<KeyValueBatch.Change> changes) {
    long endBytes = mappedBytes + maxLogBytes(changes) + MAPPING_BYTES;
    if (mappedLog != null && endBytes > reservedBytes) {
      if (!Preallocation.reserve(mappedLog, writtenBytes, endBytes - writtenBytes)) {
        throw new StorageException(new StorageFailure.DiskFull(mappedLog, 0));
      }
      reservedBytes = endBytes;
    }
  }

  @Override
  public void close() {
    try {
      db.close();
    } catch (IOException | DBException e) {
      throw StorageException.ofLevelDb(folder, e);
    }
  }
}
