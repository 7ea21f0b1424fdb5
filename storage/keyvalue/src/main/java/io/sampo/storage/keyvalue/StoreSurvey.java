package io.sampo.storage.keyvalue;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// Reads the three parts of a {@link LevelDbStore}, and finds the damaged ones and a copy that has
/// every acknowledged batch. Changes nothing. An error that is no damage fails the survey.
///
/// A batch goes to the mirror, the database and the witness, in that order. So after any crash,
/// `witness ≤ database ≤ mirror ≤ database + 1`, and a copy below its bound has lost batches. The
/// first row that fits applies:
///
/// | found | complete copy |
/// |---|---|
/// | An earlier release wrote the last batch of the database. | The database |
/// | There is no mirror, no data, and no witness of a batch. | An empty one |
/// | At most one part is damaged. | The mirror, or else the database |
/// | The store is open, and so knows its last batch. | Any undamaged one |
/// | Otherwise | None: the store is *lost* |
final class StoreSurvey {
  /** The native library extends a log by whole pages, and trims it when it closes it. */
  private static final int PAGE_BYTES = 4096;

  private final StoreFolder folder;
  private final Map<Path, StorageFailure> damage = new LinkedHashMap<>();
  private final Optional<Long> witness;
  private final Optional<StoreCopy> database;
  private final Optional<StoreCopy> mirror;
  private final Optional<StoreCopy> complete;

  /** {@code acknowledged} is the number of the last batch, if the store is open. */
  StoreSurvey(StoreFolder folder, OptionalLong acknowledged) {
    this.folder = folder;
    var databasePath = folder.database().folder();
    var mirrorPath = folder.mirror().file();
    var witnessed = attempt(folder.witness().file(), folder.witness()::read);
    var inDatabase = attempt(databasePath, () -> new StoreCopy(folder.database()));
    long least = acknowledged.orElse(witnessed.orElse(0L));
    if (inDatabase.filter(StoreCopy::isOfEarlierRelease).isPresent()
        || (least == 0 && !folder.disk().exists(mirrorPath) && sequenceOf(inDatabase) == 0)) {
      damage.remove(folder.witness().file());
      witness = Optional.empty();
      database = Optional.empty();
      mirror = Optional.empty();
      complete = findFirstContent(folder, inDatabase, damage);
      return;
    }
    var inMirror = attempt(mirrorPath, () -> new StoreCopy(folder.mirror()));
    witness = witnessed;
    mirror = require(mirrorPath, inMirror, Math.max(least, sequenceOf(inDatabase)));
    database = require(databasePath, inDatabase, Math.max(least, sequenceOf(inMirror) - 1));
    complete =
        damage.size() <= 1 || acknowledged.isPresent()
            ? mirror.or(() -> database)
            : Optional.empty();
    if (!folder.disk().exists(databasePath) && folder.disk().exists(folder.unfinished())) {
      damage.remove(databasePath); // a crash has interrupted its rebuilding
    }
  }

  /** Returns what a store begins with: nothing, or the database of an earlier release. */
  private static Optional<StoreCopy> findFirstContent(
      StoreFolder folder, Optional<StoreCopy> database, Map<Path, StorageFailure> damage) {
    if (!folder.database().hasData()) {
      damage.clear();
      return Optional.of(new StoreCopy(_ -> new StoreCopy.End(folder.path(), 0, 0)));
    }
    // Without a witness, only the size of the log can show that no crash has torn its end.
    database
        .map(StoreCopy::end)
        .filter(end ->
            folder.isNative()
                && end.offsetBytes() < end.sizeBytes()
                && end.sizeBytes() % PAGE_BYTES != 0)
        .ifPresent(end ->
            damage.put(folder.database().folder(), end.damage("its last writes are unreadable")));
    return database.filter(_ -> damage.isEmpty());
  }

  private <T> Optional<T> attempt(Path part, Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (StorageException e) {
      e.throwUnlessDamage();
      damage.put(part, e.failure());
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      damage.put(part, new StorageFailure.Corrupt(part, 0, e.toString()));
    }
    return Optional.empty();
  }

  private Optional<StoreCopy> require(Path part, Optional<StoreCopy> copy, long sequence) {
    if (copy.isPresent() && copy.get().sequence() < sequence) {
      damage.put(
          part, copy.get().end().damage("this copy of the store is incomplete or unreadable"));
      return Optional.empty();
    }
    return copy;
  }

  private static long sequenceOf(Optional<StoreCopy> copy) {
    return copy.map(StoreCopy::sequence).orElse(0L);
  }

  /** Returns what is wrong with each damaged part, by the part's path. */
  Map<Path, StorageFailure> damage() {
    return damage;
  }

  /** Returns the witness's number, unless that part must be written anew. */
  Optional<Long> witness() {
    return witness;
  }

  /** Returns the mirror, if it is complete. */
  Optional<StoreCopy> mirror() {
    return mirror;
  }

  /** Returns the database, if it is undamaged. It may lack the mirror's last batch. */
  Optional<StoreCopy> database() {
    return database;
  }

  boolean isLost() {
    return complete.isEmpty();
  }

  /** Returns a complete copy, or throws {@link LostStoreException}. */
  StoreCopy complete() {
    return complete.orElseThrow(() -> new LostStoreException(folder.path(), damage.values()));
  }
}
