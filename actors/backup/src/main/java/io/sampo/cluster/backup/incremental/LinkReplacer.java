package io.sampo.cluster.backup.incremental;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the backups of releases up to 0.5.0 files of their own. Those releases put hard links to
 * the live files into a local store. A verified copy replaces each link by a rename, so a crash
 * leaves one or the other, and the next start continues. Thread-safe; methods block.
 */
record LinkReplacer(BackupRepository repository) {
  private static final Logger LOG = LoggerFactory.getLogger(LinkReplacer.class);
  private static final Duration RETRY_PAUSE = Duration.ofMinutes(1);

  /**
   * Reports the result of {@link #replaceAll}, and repeats it on {@code tasks} until no link
   * remains, or that executor has stopped.
   */
  void run(Consumer<Map<String, String>> report, Scheduler scheduler, Executor tasks) {
    try {
      var remaining = replaceAll();
      report.accept(remaining);
      if (remaining.isEmpty()) {
        return;
      }
    } catch (RuntimeException | Error e) {
      LOG.warn("Cannot check the backups for hard links: {}", e.getMessage());
    }
    scheduler.later(RETRY_PAUSE, tasks, () -> run(report, scheduler, tasks));
  }

  /**
   * Replaces the links of all backups, and returns by backup why one remains. A backup or a
   * deletion may run meanwhile.
   */
  Map<String, String> replaceAll() {
    var found = new TreeMap<String, String>();
    if (hasLinks()) {
      var damaged = repository.damagedKeys();
      for (var file : repository.descriptors(BackupRepository.ROOT)) {
        repository
            .readIfValid(file)
            .flatMap(backup -> replaceIn(backup, damaged))
            .ifPresent(reason -> found.put(BackupRepository.nameOf(file), reason));
      }
    }
    return found;
  }

  /** Spares a store without links the reading of all descriptors. */
  private boolean hasLinks() {
    var store = repository.store();
    return repository.isLocal()
        && store.listFolders(BackupRepository.POOLS).stream()
            .flatMap(pool -> store.list(BackupRepository.POOLS + "/" + pool).stream())
            .anyMatch(file -> findLink(file.name()).isPresent());
  }

  /** Returns why a link remains, if one does. */
  private Optional<String> replaceIn(BackupDescriptor backup, Set<String> damaged) {
    try {
      var reasons = new ArrayList<String>();
      backup
          .files()
          .forEach(file -> tryReplace(backup.pool(), file, damaged).ifPresent(reasons::add));
      return reasons.stream().findFirst();
    } catch (BadSnapshotException e) {
      return Optional.ofNullable(e.getMessage());
    }
  }

  private Optional<String> tryReplace(long pool, ShardSnapshotFileEntry file, Set<String> damaged) {
    if (damaged.contains(file.key())) {
      return findLink(BackupRepository.dataFile(pool, file.key()))
          .map(link -> link + " is damaged");
    }
    try {
      replace(pool, file);
      return Optional.empty();
    } catch (StorageException e) {
      if (e.isCorrupt()) {
        damaged.add(file.key());
        repository.markDamaged(file.key());
      }
      return Optional.of(e.failure().describe());
    }
  }

  /** Replaces a data file if it is a link. */
  void replace(long pool, ShardSnapshotFileEntry file) {
    findLink(BackupRepository.dataFile(pool, file.key()))
        .ifPresent(link -> {
          // Fail before the copy has taken the free space from the other writers.
          DiskBudget.meterBulk(link).accept(file.extent().lengthBytes());
          repository.add(pool, file.key(), to -> file.copy(link, to));
        });
  }

  private Optional<Path> findLink(String name) {
    return repository.store().localPath(name).filter(ImmutableFileOperations::isLinked);
  }
}
