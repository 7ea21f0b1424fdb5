package io.sampo.storage.keyvalue;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A key-value store on LevelDB: native where possible, otherwise pure Java. Only the Java library
 * reads the other's files, so a native store can be converted, and a Java store stays one.
 *
 * <p>The native library writes through memory maps, and so crashes the process on a full or
 * read-only disk. No check before a write is enough on a nearly full disk, because other processes
 * write too, so the store is converted well before that. A write to a read-only disk, or one that
 * would use the free space reserve, fails beforehand. A disk that fails during a native write still
 * ends the process, with the effect of a kill. Only data that changes seldom belongs here.
 *
 * <p>A synced LevelDB write covers only earlier writes in the same log file. Each write therefore
 * repeats all changes since the last synced one.
 */
public final class LevelDbStore implements KeyValueStore {
  /**
   * LevelDB may write a table of up to this size at any time, so the disk budget frees ballast for
   * it. A small disk frees less, to keep some for later.
   */
  private static final long TABLE_BYTES = 4L << 20;

  /**
   * Opening the store requires only a quarter of the free disk space that writes require. A store
   * that rejects writes on a nearly full disk can thus still be opened.
   */
  private static final int OPEN_RESERVE_DIVISOR = 4;

  /** The native library needs this many times the reserve, which makes 256 MiB on most disks. */
  static final int NATIVE_RESERVE_FACTOR = 128;

  /**
   * Bytes of unsynced changes that force an fsync. Every write to this store rewrites all unsynced
   * changes, so their size must stay small.
   */
  private static final long MAX_UNSYNCED_BYTES = 64L << 10;

  private static final String NATIVE = "native";
  private static final String JAVA = "java";
  private static final String CONVERTING = "java.new";

  private static final Logger LOG = LoggerFactory.getLogger(LevelDbStore.class);

  private final LongSupplier usableBytes;
  private final long reserveBytes;
  private final ReentrantReadWriteLock guard = new ReentrantReadWriteLock();

  /** The latest change of each key since the last synced write. */
  private final Map<ByteBuffer, KeyValueBatch.Change> unsynced = new LinkedHashMap<>();

  // These three change only under the write lock.
  private Path folder;
  private DB db;
  private boolean closed;

  private @Nullable StorageException failed;

  LevelDbStore(Path folder, DB db, LongSupplier usableBytes, long reserveBytes) {
    this.folder = folder;
    this.db = db;
    this.usableBytes = usableBytes;
    this.reserveBytes = reserveBytes;
  }

  /**
   * Opens or creates the store and makes its content durable.
   *
   * @throws StorageException if the store is corrupt or in use, or the disk is full
   */
  public static LevelDbStore open(Path folder) {
    LocalDisk.INSTANCE.createFolder(folder);
    var budget = DiskBudget.of(folder);
    var use = DiskBudget.Use.METADATA;
    var _ = budget.claim(use, logBytes(folder.resolve(NATIVE))); // opening turns logs into tables
    long tableBytes = Math.min(TABLE_BYTES, budget.floorBytes(DiskBudget.Use.LOG));
    LongSupplier usableBytes = () -> budget.claim(use, tableBytes) + budget.floorBytes(use);
    return open(folder, LevelDb.nativeWorksIn(folder), usableBytes, budget.floorBytes(use));
  }

  private static long logBytes(Path data) {
    return !LocalDisk.INSTANCE.exists(data)
        ? 0
        : LocalDisk.INSTANCE.list(data).stream()
            .filter(name -> name.endsWith(".log"))
            .mapToLong(name -> ImmutableFileOperations.size(data.resolve(name)))
            .sum();
  }

  static LevelDbStore open(
      Path folder, boolean nativeWorks, LongSupplier usableBytes, long reserveBytes) {
    var disk = LocalDisk.INSTANCE;
    var free = usableBytes.getAsLong();
    if (free < reserveBytes / OPEN_RESERVE_DIVISOR) {
      throw new StorageException(new StorageFailure.DiskFull(folder, free));
    }
    boolean isJava = disk.exists(folder.resolve(JAVA));
    boolean withNative = nativeWorks && !isJava && hasRoomForNative(free, reserveBytes);
    if (!withNative && !isJava && disk.exists(folder.resolve(NATIVE))) {
      convert(folder);
    }
    disk.delete(folder.resolve(CONVERTING));
    if (!withNative) {
      disk.delete(folder.resolve(NATIVE));
    }
    var data = folder.resolve(withNative ? NATIVE : JAVA);
    disk.createFolder(data);
    var store = new LevelDbStore(data, openDb(data, withNative), usableBytes, reserveBytes);
    try {
      disk.forceFolder(data);
      disk.forceFolder(folder);
      disk.forceFolder(folder.resolve(".."));
      return store;
    } catch (StorageException e) {
      store.close();
      throw e;
    }
  }

  private static boolean hasRoomForNative(long freeBytes, long reserveBytes) {
    return freeBytes >= NATIVE_RESERVE_FACTOR * reserveBytes;
  }

  /**
   * Converts a closed native store to pure Java, on a copy so that the original survives a crash.
   * Its tables are hard links where they can be, because space may be short.
   */
  private static void convert(Path folder) {
    var disk = LocalDisk.INSTANCE;
    var copy = folder.resolve(CONVERTING);
    disk.delete(copy);
    disk.createFolder(copy);
    for (var name : disk.list(folder.resolve(NATIVE))) {
      var file = folder.resolve(NATIVE).resolve(name);
      if (name.endsWith(".sst")) {
        ImmutableFileOperations.link(file, copy.resolve(name));
        try (var table = disk.open(copy.resolve(name))) {
          table.force(); // it may be a copy
        }
      } else {
        disk.replace(copy.resolve(name), disk.read(file));
      }
    }
    var _ = LevelDb.cutTornBatches(copy);
    try (var store = new LevelDbStore(copy, openDb(copy, false), () -> 0, 0)) {
      store.scan(new byte[0], (_, _) -> {}); // verifies every checksum
    }
    disk.forceFolder(copy);
    ImmutableFileOperations.publish(copy, folder.resolve(JAVA));
    LOG.info("Converted {} for the pure-Java LevelDB", folder);
  }

  /** Goes on with the Java library. A failure leaves the store closed. */
  private void leaveNative() {
    guard.writeLock().lock();
    try {
      if (!closed && failed == null) {
        close();
        var converted = open(folder.resolveSibling(""), false, usableBytes, reserveBytes);
        folder = converted.folder;
        db = converted.db;
        closed = false;
      }
    } finally {
      guard.writeLock().unlock();
    }
  }

  private static DB openDb(Path data, boolean withNative) {
    try {
      return LevelDb.open(data, withNative);
    } catch (IOException | DBException e) {
      throw broken(data, e);
    }
  }

  private static StorageException broken(Path folder, Exception e) {
    Throwable first = e;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    return StorageException.of(
        folder, first instanceof IOException io ? io : new IOException(first.getMessage(), e));
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return guarded(() -> reading(() -> db.get(key, readOptions())));
  }

  @Override
  public void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    var _ =
        guarded(() -> {
          try (var entries = db.iterator(readOptions())) {
            reading(() -> {
              entries.seek(prefix);
              return true;
            });
            var entry = next(entries);
            while (entry != null && startsWith(entry.getKey(), prefix)) {
              visitor.accept(entry.getKey(), entry.getValue());
              entry = next(entries);
            }
          }
          return null;
        });
  }

  private Map.@Nullable Entry<byte[], byte[]> next(DBIterator entries) {
    return reading(() -> entries.hasNext() ? entries.next() : null);
  }

  /** Runs a read and wraps any runtime exception, as either library may throw one on corruption. */
  private <T extends @Nullable Object> T reading(Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw broken(folder, e);
    }
  }

  private static ReadOptions readOptions() {
    return new ReadOptions().verifyChecksums(true);
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  @Override
  public void write(KeyValueBatch changes, boolean sync) {
    long free = measure();
    // Below the reserve, the write is rejected and the store stays readable.
    if (folder.endsWith(NATIVE) && free >= reserveBytes && !hasRoomForNative(free, reserveBytes)) {
      leaveNative();
    }
    var _ =
        guarded(() -> {
          var before = failed;
          if (before != null) {
            throw new StorageException(before.failure(), before);
          }
          try {
            changes.list().forEach(it -> unsynced.put(ByteBuffer.wrap(it.key()), it));
            long bytes = unsyncedBytes();
            if (free - bytes < reserveBytes) {
              throw new StorageException(new StorageFailure.DiskFull(folder, free));
            }
            writeUnsynced(sync || bytes > MAX_UNSYNCED_BYTES);
            return null;
          } catch (IOException | DBException e) {
            throw latched(broken(folder, e));
          } catch (StorageException e) {
            throw latched(e);
          }
        });
  }

  private long unsyncedBytes() {
    long bytes = 0;
    for (var change : unsynced.values()) {
      bytes += change.key().length + (change.value() == null ? 0 : change.value().length);
    }
    return bytes;
  }

  private long measure() {
    try {
      return usableBytes.getAsLong();
    } catch (StorageException e) {
      throw latched(e);
    }
  }

  /** Opens a file for writing, which fails after an error has made the file system read-only. */
  private void checkWritable() {
    // Not LOCK: closing any descriptor of that file would release the library's lock.
    LocalDisk.INSTANCE.open(folder.resolve(LevelDb.CURRENT)).close();
  }

  private void writeUnsynced(boolean sync) throws IOException {
    try (var batch = db.createWriteBatch()) {
      for (var change : unsynced.values()) {
        var value = change.value();
        if (value == null) {
          batch.delete(change.key());
        } else {
          batch.put(change.key(), value);
        }
      }
      var options = new WriteOptions().sync(sync);
      checkWritable();
      db.write(batch, options);
    }
    if (sync) {
      unsynced.clear();
    }
  }

  private StorageException latched(StorageException failure) {
    failed = failure;
    return failure;
  }

  /** Waits for running calls and closes the store. Later calls fail. */
  @Override
  public void close() {
    guard.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        db.close();
      }
    } catch (IOException | DBException e) {
      throw broken(folder, e);
    } finally {
      guard.writeLock().unlock();
    }
  }

  /** Runs a database call under a lock that prevents closing, and wraps its exceptions. */
  private <T extends @Nullable Object> T guarded(Supplier<T> call) {
    guard.readLock().lock();
    try {
      if (closed) {
        throw new StorageException(new StorageFailure.Lost(folder, "the store is closed"));
      }
      return call.get();
    } catch (DBException e) {
      throw broken(folder, e);
    } finally {
      guard.readLock().unlock();
    }
  }
}
