package io.sampo.cluster.operations.snapshot;

import java.time.LocalDateTime;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Incremental, cluster-wide backups of collections. Backups share the snapshot store, and a file
 * that an earlier backup contains is not stored again. Futures fail with {@link
 * io.sampo.storage.model.RejectedException}. Thread-safe.
 */
public interface BackupsApi {
  /**
   * The description of a backup returned to clients.
   *
   * @param created creation time in the server's time zone, to the second
   * @param sizeBytes total size of the files that it references
   * @param addedBytes size of the files that no earlier backup contained
   */
  record Backup(
      String name,
      LocalDateTime created,
      List<String> collections,
      long sizeBytes,
      long addedBytes) {}

  /**
   * Backs up all writes acknowledged so far, without blocking reads or writes.
   *
   * @param collections collection names or aliases; empty means all
   */
  CompletionStage<Backup> create(List<String> collections);

  /** Lists all backups, oldest first. */
  CompletionStage<List<Backup>> list();

  /**
   * Restores collections from a backup, creating missing ones with their original replication
   * factor. A corrupt or incompatible backup is rejected before anything changes.
   *
   * @param collections the collections to restore; empty means all
   */
  CompletionStage<Boolean> restore(String backup, List<String> collections);

  /** Deletes a backup and the files that no other backup references. */
  CompletionStage<Boolean> delete(String backup);
}
