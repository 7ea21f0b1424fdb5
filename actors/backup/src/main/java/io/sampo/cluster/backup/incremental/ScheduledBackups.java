package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.schedule.BackupScheduler;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The steps of a scheduled run: create, verify, and apply the retention. */
public record ScheduledBackups(BackupService backups) implements BackupScheduler.Steps {
  @Override
  public CompletionStage<String> backUp(StoredBackupSchedule stored) {
    var created = backups.create(stored).thenApply(StoredBackup::name);
    return stored.schedule().verify() ? created.thenCompose(this::verified) : created;
  }

  /** Deletes a backup whose verification fails, so that it never displaces a good one. */
  private CompletionStage<String> verified(String backup) {
    return backups
        .verify(backup)
        .thenApply(_ -> backup)
        .exceptionallyCompose(failure ->
            backups
                .delete(backup)
                .exceptionally(_ -> false)
                .thenCompose(_ -> CompletableFuture.failedStage(failure)));
  }

  @Override
  public CompletionStage<Void> expire(StoredBackupSchedule stored, String newest) {
    return backups
        .listStored()
        .thenCompose(all -> {
          CompletionStage<Boolean> deleted = CompletableFuture.completedStage(true);
          for (var name :
              expired(all, stored.definition().id(), stored.schedule().keepLast(), newest)) {
            deleted = deleted.thenCompose(_ -> backups.expire(name));
          }
          return deleted.thenAccept(_ -> {});
        });
  }

  /**
   * Selects from backups that are sorted by age. {@code newest} stays even if a clock has sorted it
   * elsewhere. The last one stays too, so that two overlapping runs do not delete each other's
   * backups.
   */
  static List<String> expired(
      List<StoredBackup> oldestFirst, UUID schedule, long keepLast, String newest) {
    var own =
        oldestFirst.reversed().stream()
            .filter(
                backup -> backup.origin() != null && schedule.equals(backup.origin().scheduleId()))
            .map(StoredBackup::name)
            .toList();
    return own.stream()
        .filter(name -> !name.equals(newest))
        .skip(keepLast - 1)
        .filter(name -> !name.equals(own.getFirst()))
        .toList();
  }
}
