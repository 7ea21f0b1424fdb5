package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Looks for the damage behind an error that names no file. A file can be damaged after it was
 * verified, which can cause any exception, and an unreadable mapped page causes an {@link
 * InternalError}. Thread-safe.
 */
final class CrashDiagnosis {
  /** A bug that fails every request may keep the disk busy for a tenth of the time. */
  private static final int PAUSE_FACTOR = 9;

  private long resumeNanos = System.nanoTime();

  /** Verifies the files, smallest first, until one is damaged. Blocks. */
  static Optional<StorageException> find(Stream<AppendFile> suspects) {
    var files =
        suspects
            .map(file -> Map.entry(file.lengthBytes(), file))
            .sorted(Map.Entry.comparingByKey());
    try {
      files.forEach(file -> file.getValue().verify());
      return Optional.empty();
    } catch (StorageException damage) {
      return Optional.of(damage);
    }
  }

  /** Does the same for one caller at a time, but finds nothing during the pause after a miss. */
  synchronized Optional<StorageException> findUnlessPaused(Stream<AppendFile> suspects) {
    long startNanos = System.nanoTime();
    if (startNanos - resumeNanos < 0) {
      return Optional.empty();
    }
    var damage = find(suspects);
    if (damage.isEmpty()) {
      long endNanos = System.nanoTime();
      resumeNanos = endNanos + (endNanos - startNanos) * PAUSE_FACTOR;
    }
    return damage;
  }
}
