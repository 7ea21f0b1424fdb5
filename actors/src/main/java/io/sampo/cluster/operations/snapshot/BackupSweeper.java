package io.sampo.cluster.operations.snapshot;

import io.sampo.cluster.operations.snapshot.SnapshotStore.StoredFile;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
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
 * <p>A running backup stores its descriptor in {@code pending/} and then waits for the markers in
 * {@code sweeps/}. A sweep writes its marker and then reads {@code pending/}. At least one of them
 * sees the other, so a backup does not reuse a file that is about to be deleted.
 */
record BackupSweeper(BackupRepository repository, Scheduler scheduler, Supplier<UUID> ids) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSweeper.class);
  private static final String PENDING = BackupRepository.ROOT + "/pending";
  private static final String SWEEPS = BackupRepository.ROOT + "/sweeps";

  /** How long a sweep may delete files before it needs a new marker. */
  private static final Duration SWEEP_LEASE = Duration.ofSeconds(10);

  /** A marker that lasts this long belongs to a peer that has died. */
  private static final Duration SWEEP_TIMEOUT = SWEEP_LEASE.multipliedBy(3);

  /** The age at which a pending backup counts as abandoned. Its pinned files expire then too. */
  private static final Duration PENDING_TIMEOUT = Duration.ofDays(1);

  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * Runs {@code work} while no file of the descriptor is deleted, and passes it the id for {@link
   * #isPending}.
   */
  <T> T protecting(BackupDescriptor descriptor, Function<UUID, T> work) {
    var id = ids.get();
    repository.store().write(pending(id), descriptor.toBytes());
    try {
      awaitSweeps();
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

  private void awaitSweeps() {
    var markers = new ArrayList<>(repository.store().list(SWEEPS));
    long start = scheduler.nanoTime();
    while (!markers.isEmpty() && isWithin(SWEEP_TIMEOUT, start)) {
      scheduler.pause(POLL).join();
      markers.removeIf(marker -> repository.store().find(marker.name()).isEmpty());
    }
    markers.forEach(marker -> repository.removeMarker(marker.name()));
  }

  /** Deletes a backup, unless an interrupted restore of it has yet to be repeated. */
  void expire(String backup) {
    if (!repository.unfinishedRestores(backup).isEmpty()) {
      LOG.warn(
          "Keeping expired backup {}, whose restore has not finished; restore or delete it",
          backup);
    } else {
      delete(backup);
    }
  }

  /** Deletes a backup, and the files that no other one needs. */
  void delete(String backup) {
    var file = repository.find(backup).orElseThrow(() -> BackupRepository.notFound(backup));
    long pool =
        repository
            .readIfValid(file)
            .map(BackupDescriptor::pool)
            .orElse(BackupDescriptor.SHARED_POOL);
    repository.store().remove(file.name());
    repository.unfinishedRestores(backup).forEach(repository::removeMarker);
    LOG.info("Deleted backup {}", backup);
    var sweep = new Sweep(pool, repository.keys(pool), new HashSet<>());
    // Reading all descriptors can take longer than a lease, so it is done first.
    spare(sweep, BackupRepository.ROOT);
    for (int before = Integer.MAX_VALUE;
        !sweep.unneeded().isEmpty() && sweep.unneeded().size() < before; ) {
      before = sweep.unneeded().size();
      deleteWithinLease(sweep);
    }
  }

  /** The keys that are left to delete, given the descriptors read so far. */
  private record Sweep(long pool, Set<String> unneeded, Set<StoredFile> read) {}

  private void deleteWithinLease(Sweep sweep) {
    var store = repository.store();
    var marker = SWEEPS + "/" + ids.get();
    long start = scheduler.nanoTime();
    store.write(marker, new byte[0]);
    try {
      store.find(marker).map(StoredFile::written).ifPresent(this::removeAbandoned);
      // In this order, because a backup is published before it stops being pending.
      spare(sweep, PENDING);
      spare(sweep, BackupRepository.ROOT);
      for (var keys = sweep.unneeded().iterator();
          keys.hasNext() && isWithin(SWEEP_LEASE, start);
          keys.remove()) {
        store.remove(BackupRepository.dataFile(sweep.pool(), keys.next()));
      }
    } finally {
      repository.removeMarker(marker);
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
      }
    }
  }

  private boolean isWithin(Duration limit, long startNanos) {
    return scheduler.nanoTime() - startNanos < limit.toNanos();
  }
}
