package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The files in {@code sweeps/}. Each lists the keys of the data files that a sweep may be deleting,
 * one per line, after a line with their checksum. A marker without a valid checksum, as from a
 * release up to 0.5.0, stands for all keys. Methods block.
 */
record SweepMarkers(BackupRepository repository, Scheduler scheduler) {
  /** How long a sweep may start deletions before it needs a new marker. */
  static final Duration LEASE = Duration.ofSeconds(10);

  /** Outlasts a slow deletion. A waiting backup pins files and keeps restores from starting. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(3);

  private static final Duration POLL = Duration.ofMillis(200);
  private static final String FOLDER = BackupRepository.ROOT + "/sweeps";

  /** Writes or replaces a marker, and returns its name. */
  String write(UUID id, Collection<String> keys) {
    var name = FOLDER + "/" + id;
    repository
        .store()
        .write(name, withChecksum(String.join("\n", keys)).getBytes(StandardCharsets.UTF_8));
    return name;
  }

  private static String withChecksum(String lines) {
    return Integer.toHexString(Crc32c.of(lines.getBytes(StandardCharsets.UTF_8))) + "\n" + lines;
  }

  /**
   * Waits until no sweep that has begun can delete one of the keys, or throws. Uploading such a
   * file again would not help, because a late deletion would remove the new copy.
   *
   * @param storeTime the current time on the store's clock
   */
  void await(Set<String> keys, Instant storeTime) {
    var store = repository.store();
    long start = scheduler.nanoTime();
    for (var marker : store.list(FOLDER)) {
      var expiry = marker.written().plus(LEASE).plus(store.maxRemovalDelay());
      // A copied folder can have files from the future.
      var lifetime =
          Duration.between(Collections.max(List.of(storeTime, marker.written())), expiry);
      while (since(start).compareTo(lifetime) < 0 && covers(marker, keys)) {
        if (since(start).compareTo(MAX_WAIT) >= 0) {
          throw RejectedException.unavailable(
              "an unconfirmed deletion could still remove files of this backup; try again after "
                  + expiry);
        }
        scheduler.pause(POLL).join();
      }
      if (since(start).compareTo(lifetime) >= 0) {
        repository.removeMarker(marker.name());
      }
    }
  }

  /** Returns true if the marker still exists and stands for one of the keys. */
  private boolean covers(StoredFile marker, Set<String> keys) {
    try (var in = repository.store().read(marker.name())) {
      var content = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      var listed = content.substring(content.indexOf('\n') + 1);
      return !content.equals(withChecksum(listed)) || listed.lines().anyMatch(keys::contains);
    } catch (IOException | StorageException | RejectedException _) {
      return repository.store().find(marker.name()).isPresent();
    }
  }

  private Duration since(long startNanos) {
    return Duration.ofNanos(scheduler.nanoTime() - startNanos);
  }
}
