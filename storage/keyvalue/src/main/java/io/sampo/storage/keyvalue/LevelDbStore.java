package io.sampo.storage.keyvalue;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A key-value store on LevelDB that repairs any one damaged file, and does not open without a
/// write that it has acknowledged. Every write is synced twice, so only data that changes seldom
/// belongs here. Thread-safe.
///
/// ## Terms
///
/// - The {@link Database} is a LevelDB, native where possible. It serves all reads.
/// - The {@link Mirror} is a plain log of the same batches. These two are the *copies*.
/// - Each batch ends with a {@link BatchStamp}: its number, and a digest of all entries.
/// - The {@link Witness} holds the number of the last batch. It and the copies are the *parts*.
///
/// ## Steps of a write
///
/// 1. Append the batch to the mirror, and sync it.
/// 2. Write it to the database, and sync it.
/// 3. Advance the witness.
///
/// An opening reads all parts with a {@link StoreSurvey}, and evens them out with {@link
/// StoreRecovery}. An open store *reopens* in the same way when it suspects damage, and to compact
/// its copies.
///
/// ## Invariants
///
/// - An acknowledged batch is durable in both copies.
/// - A copy that matches its digest has all batches up to its stamp.
/// - Every value that a read returns matches a checksum that LevelDB has no part in.
///
/// See `docs/decisions/0074-the-raft-store-has-two-copies.md`.
public final class LevelDbStore implements KeyValueStore {
  private static final Logger LOG = LoggerFactory.getLogger(LevelDbStore.class);

  /** The store reopens after writes of this size plus half of its own, which bounds both logs. */
  static final long REOPEN_BYTES = 2L << 20;

  private final StoreRecovery recovery;
  private final StoreFolder folder;
  private final Closeable lock;

  // Guarded by this.
  private @Nullable Database database;
  private EntryChecksums checksums = new EntryChecksums();
  private long sequence;
  private long mirrorBytes;
  private @Nullable RuntimeException failure;

  private LevelDbStore(StoreRecovery recovery) {
    this.recovery = recovery;
    folder = recovery.folder();
    lock = folder.lock();
  }

  /** Like {@link #open(Path, Consumer)}, but only logs its repairs. */
  public static LevelDbStore open(Path folder) {
    return open(folder, _ -> {});
  }

  /**
   * Opens or creates the store, and makes its content durable.
   *
   * @param repaired is told of each damaged file that the store replaces, now or later
   * @throws LostStoreException if the store is damaged beyond repair
   * @throws StorageException if the store is in use, or the disk is full or fails
   */
  public static LevelDbStore open(Path folder, Consumer<StorageFailure> repaired) {
    LocalDisk.INSTANCE.createFolder(folder);
    var files = new StoreFolder(LocalDisk.INSTANCE, folder);
    return open(
        new StoreRecovery(files, StoreSpace.of(folder), LevelDb.nativeWorksIn(folder), repaired));
  }

  static LevelDbStore open(StoreRecovery recovery) {
    var store = new LevelDbStore(recovery);
    try {
      LocalizedNames.migrate(store.folder);
      store.recover(OptionalLong.empty());
      // A killed process may have left its renames in the page cache.
      store.folder.disk().forceFolder(store.folder.path());
      store.folder.disk().forceFolder(store.folder.path().resolve(".."));
      return store;
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private synchronized void recover(OptionalLong acknowledged) {
    var survey = new StoreSurvey(folder, acknowledged);
    database = recovery.recover(survey);
    checksums = survey.complete().checksums();
    sequence = survey.complete().sequence();
    mirrorBytes = folder.mirror().sizeBytes();
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) {
    var _ = database();
    return checksums.contains(key) ? read(key) : null;
  }

  @Override
  public synchronized void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    var _ = database();
    checksums.keys(prefix).forEach(key -> visitor.accept(key, read(key)));
  }

  private byte[] read(byte[] key) {
    return database().get(key, value -> checksums.matches(key, value));
  }

  /** Syncs the write in any case. */
  @Override
  public synchronized void write(KeyValueBatch changes, boolean sync) {
    if (failure != null) {
      throw failure;
    }
    try {
      var list = changes.list();
      prepareFor(list);
      append(list);
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    }
  }

  private void prepareFor(List<KeyValueBatch.Change> changes) {
    var open = database();
    recovery.space().requireForWrite(2 * KeyValueBatch.sizeBytes(changes));
    boolean needsCompaction = open.writtenBytes() > REOPEN_BYTES + checksums.sizeBytes() / 2;
    boolean needsConversion = open.isNative() && !recovery.space().allowsNative(0);
    if (needsCompaction || needsConversion || !canAppend(open, changes)) {
      reopen();
    }
  }

  private boolean canAppend(Database open, List<KeyValueBatch.Change> changes) {
    try {
      open.probe(changes);
      return folder.mirror().sizeBytes() == mirrorBytes;
    } catch (StorageException e) {
      LOG.debug("Reopening {} before a write", folder.path(), e);
      return false;
    }
  }

  private void append(List<KeyValueBatch.Change> changes) {
    changes.forEach(checksums::apply);
    var stamp = new BatchStamp(sequence + 1, checksums.digest());
    var batch = stamp.endBatch(changes);
    try {
      mirrorBytes = folder.mirror().append(batch);
    } catch (StorageException e) {
      closeDatabase(); // the checksums are ahead of it
      throw e;
    }
    try {
      database().write(batch);
      folder.witness().advance(stamp.sequence());
      sequence = stamp.sequence();
    } catch (StorageException e) {
      closeDatabase();
      recover(OptionalLong.of(sequence)); // takes the batch from the mirror
      if (sequence != stamp.sequence()) {
        throw e;
      }
    }
  }

  /**
   * Verifies all files, and repairs any damage. Only a repair delays writes. Does nothing once the
   * store has failed or is closed.
   */
  public void scrub() {
    long acknowledged;
    synchronized (this) {
      acknowledged = sequence;
    }
    // Concurrent writes can look like damage, so only the reopening decides.
    if (!new StoreSurvey(folder, OptionalLong.of(acknowledged)).damage().isEmpty()) {
      synchronized (this) {
        if (database != null && failure == null) {
          reopen();
        }
      }
    }
  }

  private void reopen() {
    if (!isMirrorComplete()) {
      rescueIfLost();
    }
    closeDatabase();
    recover(OptionalLong.of(sequence));
  }

  private boolean isMirrorComplete() {
    try {
      return new StoreCopy(folder.mirror()).sequence() == sequence;
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return false;
    }
  }

  /** An open library has the content of its logs and its manifest in memory, but not its tables. */
  private void rescueIfLost() {
    var survey = new StoreSurvey(folder, OptionalLong.of(sequence));
    if (survey.isLost() && folder.database().hasNoDamagedTable()) {
      recovery.rescue(survey, new StoreCopy(this::readFromLibrary));
    }
  }

  private StoreCopy.End readFromLibrary(ObjLongConsumer<KeyValueBatch.Change> changes) {
    scan(new byte[0], (key, value) -> changes.accept(new KeyValueBatch.Change(key, value), 0));
    changes.accept(new BatchStamp(sequence, checksums.digest()).toChange(), 1);
    return new StoreCopy.End(folder.path(), 0, 0);
  }

  private Database database() {
    if (database == null) {
      throw StorageException.unavailable(folder.path(), "the store is closed");
    }
    return database;
  }

  private void closeDatabase() {
    var open = database;
    database = null;
    if (open != null) {
      open.close();
    }
  }

  /** Waits for running calls and closes the store. Later calls fail. */
  @Override
  public synchronized void close() {
    try (lock) {
      closeDatabase();
    } catch (IOException e) {
      throw StorageException.of(folder.path(), e);
    }
  }
}
