package io.sampo.storage.keyvalue;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings all parts of a closed {@link LevelDbStore} to the state of its complete copy. The same
 * steps create a store, migrate one of an earlier release, finish a write and repair damage:
 *
 * <ol>
 *   <li>Create the witness, unless it is intact.
 *   <li>Write the mirror from the complete copy, unless it is that copy.
 *   <li>Build the database from the mirror, unless it has the same batches and opens.
 * </ol>
 *
 * <p>Each part is written aside, synced and renamed, and no step changes the copy that it reads. So
 * a crash at any point leaves a store that the same steps recover.
 *
 * @param nativeWorks true if the native library can open this folder
 * @param repaired is told of each damaged file
 */
record StoreRecovery(
    StoreFolder folder, StoreSpace space, boolean nativeWorks, Consumer<StorageFailure> repaired) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);

  /** The mirror is compacted once it exceeds twice the size of its entries by this much. */
  private static final long MIRROR_SLACK_BYTES = 1 << 20;

  /** Returns the open database. Throws {@link LostStoreException} before it changes anything. */
  Database recover(StoreSurvey survey) {
    var complete = survey.complete();
    space.requireForOpening(0);
    boolean isCurrent =
        survey.database().filter(copy -> copy.stamp().equals(complete.stamp())).isPresent();
    if (!isCurrent) {
      folder.disk().createFolder(folder.unfinished());
    }
    survey.damage().forEach(this::setAside);
    if (survey.witness().isEmpty()) {
      folder.witness().create(survey.database().orElse(complete).sequence());
    }
    recoverMirror(complete, survey.mirror().isPresent());
    boolean allowsNative =
        nativeWorks && space.allowsNativeOpening(complete.checksums().sizeBytes());
    var database =
        survey
            .database()
            .filter(_ -> isCurrent)
            .flatMap(copy -> tryOpen(copy, allowsNative))
            .orElseGet(() -> rebuild(complete.stamp(), allowsNative));
    try {
      folder.witness().advance(complete.sequence());
      return database;
    } catch (StorageException e) {
      database.close();
      throw e;
    }
  }

  /** Replaces the mirror of a lost store that is still open by a copy in memory. */
  void rescue(StoreSurvey survey, StoreCopy inMemory) {
    var mirror = folder.mirror();
    folder.disk().createFolder(folder.path());
    Optional.ofNullable(survey.damage().get(mirror.file()))
        .ifPresent(damage -> setAside(mirror.file(), damage));
    mirror.rewrite(inMemory);
  }

  private void setAside(Path part, StorageFailure damage) {
    folder.setAside(part);
    LOG.warn("{}. Repairing it from an intact copy. Check the disk", damage.describe());
    repaired.accept(damage);
  }

  private void recoverMirror(StoreCopy complete, boolean isIntact) {
    long entryBytes = complete.checksums().sizeBytes();
    long endBytes = complete.end().offsetBytes();
    if (!isIntact
        || (endBytes > 2 * entryBytes + MIRROR_SLACK_BYTES && space.hasRoom(entryBytes))) {
      space.requireForOpening(entryBytes);
      folder.mirror().rewrite(complete);
    } else {
      folder.mirror().truncate(endBytes);
    }
  }

  private Optional<Database> tryOpen(StoreCopy copy, boolean allowsNative) {
    // The native library ignores an error in any log but the last, and then deletes that log.
    if (folder.isNative() && folder.database().logs().size() > 1) {
      return Optional.empty();
    }
    // The Java library reads the files of the native one, but not the other way round.
    if (folder.isNative() && !allowsNative) {
      ImmutableFileOperations.publish(folder.databaseOf(true), folder.databaseOf(false));
      LOG.info("Converted {} for the pure-Java LevelDB", folder.path());
    }
    try {
      space.requireForOpening(copy.end().offsetBytes()); // the log becomes a table
      return Optional.of(Database.open(folder.database(), copy.stamp()));
    } catch (StorageException e) {
      if (e.failure() instanceof StorageFailure.Unavailable) {
        throw e;
      }
      // The native library rejects a record that a crash has torn, and a rebuild needs less room.
      LOG.info("Rebuilding a LevelDB that does not open: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /** Keeps the old database as a second copy meanwhile, unless space is short. */
  private Database rebuild(BatchStamp last, boolean isNative) {
    var disk = folder.disk();
    var mirror = new StoreCopy(folder.mirror());
    if (!mirror.stamp().equals(last)) {
      throw new StorageException(mirror.end().damage("two reads of it differ"));
    }
    var unfinished = folder.unfinished();
    disk.createFolder(unfinished);
    disk.list(unfinished).forEach(name -> disk.delete(unfinished.resolve(name)));
    disk.delete(folder.path().resolve("java.new")); // an earlier release's unfinished conversion
    if (!space.allowsNativeOpening(mirror.checksums().sizeBytes())) {
      folder.discardDatabase();
    }
    space.requireForOpening(mirror.checksums().sizeBytes());
    Database.build(disk, unfinished, isNative, mirror);
    folder.discardDatabase();
    ImmutableFileOperations.publish(unfinished, folder.databaseOf(isNative));
    return Database.open(folder.database(), last);
  }
}
