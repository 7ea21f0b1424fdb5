package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.store.SnapshotStore.Removal;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the data files that no backup needs, while other peers or clusters write to the same
 * store. Methods block.
 *
 * <p>A running backup stores its descriptor in {@code pending/} and then waits for the {@link
 * SweepMarkers}. A sweep writes its marker and then reads {@code pending/}. At least one of them
 * sees the other, so a backup does not reuse a file that is about to be deleted. For the same
 * reason a deletion is retried only under a new marker, and one without a response leaves its
 * marker behind.
 */
record BackupSweeper(BackupRepository repository, Scheduler scheduler, Supplier<UUID> ids) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSweeper.class);
  private static final String PENDING = BackupRepository.ROOT + "/pending";

  /** Keeps a marker below 40 kB. */
  private static final int MAX_KEYS_PER_LEASE = 1000;

  /** Consecutive leases that may delete nothing. With backoff they span two minutes. */
  private static final int MAX_ATTEMPTS = 10;

  private static final Backoff BACKOFF = Backoff.ofMillis(250, 64_000);

  /** The age at which a pending backup counts as abandoned. Its pinned files expire then too. */
  private static final Duration PENDING_TIMEOUT = Duration.ofDays(1);

  /**
   * Runs {@code work} while no file of the descriptor is deleted, and passes it the id for {@link
   * #isPending}.
   *
   * @param keys the keys of the descriptor's files
   */
  <T> T protecting(BackupDescriptor descriptor, Set<String> keys, Function<UUID, T> work) {
    var id = ids.get();
    repository.store().write(pending(id), descriptor.toBytes());
    try {
      markers().await(keys, repository.store().find(pending(id)).orElseThrow().written());
      return work.apply(id);
    } finally {
      repository.removeMarker(pending(id));
    }
  }

  /** Returns true if that backup is being written to this peer's store. */
  boolean isPending(UUID id) {
    return repository.store().find(pending(id)).isPresent();
  }

  private static String pending(UUID id) {
    return PENDING + "/" + id + BackupRepository.SUFFIX;
  }

  private SweepMarkers markers() {
    return new SweepMarkers(repository, scheduler);
  }

  /** Deletes a backup, and the files that no other one needs. */
  void delete(String backup) {
    var file = repository.find(backup).orElseThrow(() -> BackupRepository.notFound(backup));
    long pool =
        repository
            .readIfValid(file)
            .map(BackupDescriptor::pool)
            .orElse(BackupDescriptor.SHARED_POOL);
    removeDescriptor(file);
    sweep(pool, repository.keys(pool), "backup " + backup);
  }

  /** Deletes those of an archive's bases that still exist, with one sweep for all. */
  void deleteBases(Collection<String> backups) {
    backups.forEach(backup -> repository.find(backup).ifPresent(this::removeDescriptor));
    long pool = BackupDescriptor.SHARED_POOL;
    sweep(pool, repository.keys(pool), "a base backup");
  }

  /** Deletes the files of a failed attempt that no backup needs. Only warns of a failure. */
  void discard(Set<String> keys) {
    try {
      sweep(BackupDescriptor.SHARED_POOL, new HashSet<>(keys), "an unfinished backup");
    } catch (StorageException | RejectedException e) {
      LOG.warn("Cannot delete the files of an unfinished backup: {}", e.getMessage());
    }
  }

  private void removeDescriptor(StoredFile file) {
    repository.store().remove(file.name());
    repository.unmarkDamaged(BackupRepository.nameOf(file));
    LOG.info("Deleted backup {}", BackupRepository.nameOf(file));
  }

  private void sweep(long pool, Set<String> candidates, String deleted) {
    var sweep = new Sweep(pool, candidates, new HashSet<>());
    // Reading all descriptors can take longer than a lease, so it is done first.
    spare(sweep, BackupRepository.ROOT);
    int failures = 0;
    while (!sweep.unneeded().isEmpty()) {
      int before = sweep.unneeded().size();
      deleteWithinLease(sweep);
      if (sweep.unneeded().size() < before) {
        failures = 0;
      } else if (++failures < MAX_ATTEMPTS) {
        scheduler.pause(BACKOFF.after(failures)).join();
      } else {
        throw RejectedException.unavailable(
            "%s is deleted, but the store keeps failing to delete its files; the next deletion of a backup removes them"
                .formatted(deleted));
      }
    }
  }

  /** The keys that are left to delete, given the descriptors read so far. */
  private record Sweep(long pool, Set<String> unneeded, Set<StoredFile> read) {}

  private void deleteWithinLease(Sweep sweep) {
    var store = repository.store();
    var id = ids.get();
    var keys = sweep.unneeded().stream().limit(MAX_KEYS_PER_LEASE).toList();
    long start = scheduler.nanoTime();
    var marker = markers().write(id, keys);
    var last = Removal.DONE;
    try {
      store.find(marker).map(StoredFile::written).ifPresent(this::removeAbandoned);
      // In this order, because a backup is published before it stops being pending.
      spare(sweep, PENDING);
      spare(sweep, BackupRepository.ROOT);
      var left = keys.stream().filter(sweep.unneeded()::contains).toList().iterator();
      while (last == Removal.DONE && left.hasNext() && isWithin(SweepMarkers.LEASE, start)) {
        var key = left.next();
        last = store.tryRemove(BackupRepository.dataFile(sweep.pool(), key));
        switch (last) {
          case DONE -> sweep.unneeded().remove(key);
          case FAILED -> LOG.debug("The store failed to delete backup file {}", key);
          case UNKNOWN -> {
            LOG.warn("The store did not confirm the deletion of backup file {}", key);
            markers().write(id, List.of(key));
          }
        }
      }
    } finally {
      if (last != Removal.UNKNOWN) {
        repository.removeMarker(marker);
      }
    }
  }

  private void removeAbandoned(Instant storeTime) {
    repository.store().list(PENDING).stream()
        .filter(file -> file.written().plus(PENDING_TIMEOUT).isBefore(storeTime))
        .forEach(file -> repository.removeMarker(file.name()));
  }

  /** Spares the files of the descriptors in a folder, or all files if one is unreadable. */
  private void spare(Sweep sweep, String folder) {
    for (var file : repository.descriptors(folder)) {
      try {
        var descriptor =
            sweep.read().add(file) ? repository.read(file) : Optional.<BackupDescriptor>empty();
        if (descriptor.isPresent() && descriptor.get().pool() == sweep.pool()) {
          descriptor.get().files().forEach(needed -> sweep.unneeded().remove(needed.key()));
        }
      } catch (BadSnapshotException _) {
        LOG.warn("Not deleting unreferenced backup files because {} is unreadable", file.name());
        sweep.unneeded().clear();
        if (folder.equals(BackupRepository.ROOT)) {
          repository.markDamaged(BackupRepository.nameOf(file)); // an archive deletes such a base
        }
      }
    }
  }

  private boolean isWithin(Duration limit, long startNanos) {
    return scheduler.nanoTime() - startNanos < limit.toNanos();
  }
}
