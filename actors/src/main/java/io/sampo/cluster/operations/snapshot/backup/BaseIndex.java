package io.sampo.cluster.operations.snapshot.backup;

import io.sampo.cluster.operations.snapshot.store.SnapshotStore.StoredFile;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the backups that a collection's archive has taken. Descriptors do not change, so it reads
 * each one once, and not once for every archived collection. Thread-safe; methods block.
 */
final class BaseIndex {
  private final BackupRepository repository;

  /** The archive of each descriptor in the last listing; empty for other backups. */
  private Map<StoredFile, Optional<UUID>> archives = Map.of();

  BaseIndex(BackupRepository repository) {
    this.repository = repository;
  }

  /** Returns the names of a collection's valid bases, with the times of their files. */
  synchronized Map<String, Instant> basesOf(UUID collection) {
    var listed = new HashMap<StoredFile, Optional<UUID>>();
    var bases = new HashMap<String, Instant>();
    for (var file : repository.descriptors(BackupRepository.ROOT)) {
      var archive =
          Objects.requireNonNullElseGet(archives.get(file), () -> repository.archiveOf(file));
      listed.put(file, archive);
      if (archive.equals(Optional.of(collection))) {
        bases.put(BackupRepository.nameOf(file), file.written());
      }
    }
    archives = listed;
    return bases;
  }
}
