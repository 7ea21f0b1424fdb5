package io.sampo.cluster.api.backup;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.storage.model.RejectedException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Incremental, cluster-wide backups of collections. Backups share the snapshot store, and a file
 * that an earlier backup contains is not stored again. Any peer serves the backups of all reachable
 * peers. Futures fail with {@link RejectedException}. Thread-safe.
 */
public interface BackupsApi {

  /** Stands for a backup's name in a restore or verification, as {@link #latest} selects. */
  String LATEST = "latest";

  /**
   * A stored backup. It holds each shard as of one moment between {@code startedAt} and {@code
   * capturedAt}, which are {@code null} for a backup of an earlier release.
   *
   * @param creationTime when it was taken, in UTC but without a zone, like that of a snapshot
   * @param sizeBytes total size of the files that it references
   * @param addedBytes size of the files that no earlier backup contained
   * @param schedule {@code null} unless a schedule took it
   * @param archive the id of the collection whose archive has it as a base, if any
   */
  record Backup(
      String name,
      String creationTime,
      List<String> collections,
      @JsonProperty("size") long sizeBytes,
      @JsonProperty("added") long addedBytes,
      @Nullable String schedule,
      @Nullable UUID archive,
      @Nullable Instant startedAt,
      @Nullable Instant capturedAt) {}

  /**
   * Selects the last of the backups that has all the collections. The bases of archives do not
   * count, since each has one collection and would hide the backups of all others.
   *
   * @param warnings those of the {@linkplain #list(Consumer) list}
   * @throws RejectedException if there are any, because the list may then lack the latest backup
   */
  static Optional<Backup> latest(
      List<Backup> oldestFirst, List<String> warnings, List<String> collections) {
    if (!warnings.isEmpty()) {
      throw RejectedException.unavailable(
          "the latest backup is unknown. %s. Name the backup that you mean"
              .formatted(String.join(". ", warnings)));
    }
    return oldestFirst.reversed().stream()
        .filter(backup -> backup.archive() == null && backup.collections().containsAll(collections))
        .findFirst();
  }

  /** What a successful verification has read. */
  record Verification(int shards, int files, @JsonProperty("size") long sizeBytes) {}

  /**
   * Backs up all writes acknowledged so far, without blocking reads or writes.
   *
   * @param collections collection names or aliases; empty means all
   */
  CompletionStage<Backup> create(List<String> collections);

  /** Lists all backups, oldest first. Warns of missing peers, and of damaged descriptors. */
  CompletionStage<List<Backup>> list(Consumer<String> warnings);

  /**
   * Restores collections from a backup, creating missing ones with their original replication
   * factor. A corrupt or incompatible backup is rejected before anything changes. Warns of each
   * placement of a shard key that cannot be kept.
   *
   * @param collections the collections to restore; empty means all
   * @param copy if set, the only collection is restored under this new name, without its aliases
   */
  CompletionStage<Boolean> restore(
      String backup, List<String> collections, @Nullable String copy, Consumer<String> warnings);

  /** Deletes a backup and the files that no other backup references. */
  CompletionStage<Boolean> delete(String backup);

  /**
   * Makes all checks of a restore into an empty cluster: reads every file, compares its checksums
   * and decodes every segment. For the base of an archive, it also reads the chunks up to the next
   * base. Changes no collection.
   */
  CompletionStage<Verification> verify(String backup);

  SchedulesApi schedules();
}
