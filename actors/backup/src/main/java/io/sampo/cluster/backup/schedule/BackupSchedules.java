package io.sampo.cluster.backup.schedule;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.backup.SchedulesApi;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.storage.model.RejectedException;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lists and changes the backup schedules. Invalid changes throw a {@link RejectedException}.
 * Thread-safe.
 *
 * @param propose commits a change of the cluster metadata
 */
public record BackupSchedules(
    Catalog catalog,
    Function<CatalogCommand, CompletionStage<Boolean>> propose,
    InstantSource clock,
    Supplier<UUID> ids)
    implements SchedulesApi {
  /** The coordinator checks all schedules several times per second. */
  static final int MAX_SCHEDULES = 100;

  @Override
  public List<ScheduleStatus> list() {
    var state = catalog.state();
    var now = clock.instant();
    return StoredBackupSchedule.all(state).stream()
        .map(stored -> stored.status(state, now))
        .toList();
  }

  @Override
  public CompletionStage<Boolean> put(String name, BackupSchedule schedule) {
    var state = catalog.state();
    if (!StoredBackupSchedule.isValidName(name)) {
      throw RejectedException.badInput(
          "A schedule name has 1 to 64 ASCII letters, digits, `-` or `_`");
    }
    schedule.collections().forEach(state::require);
    var old =
        StoredBackupSchedule.find(state, name).map(StoredBackupSchedule::definition).orElse(null);
    if (old == null && StoredBackupSchedule.all(state).size() >= MAX_SCHEDULES) {
      throw RejectedException.badRequest(
          "There can be at most " + MAX_SCHEDULES + " backup schedules");
    }
    var definition =
        old == null
            ? new StoredBackupSchedule.Definition(ids.get(), clock.millis(), schedule)
            : new StoredBackupSchedule.Definition(old.id(), old.createdMillis(), schedule);
    return propose.apply(StoredBackupSchedule.setDefinition(name, definition));
  }

  @Override
  public CompletionStage<Boolean> delete(String name) {
    if (StoredBackupSchedule.find(catalog.state(), name).isEmpty()) {
      throw RejectedException.notFound("Backup schedule " + name + " not found");
    }
    return propose
        .apply(StoredBackupSchedule.setDefinition(name, null))
        .thenCompose(_ -> propose.apply(StoredBackupSchedule.setLastRun(name, null)))
        .thenCompose(_ ->
            propose.apply(StoredBackupSchedule.set(StoredBackupSchedule.sessionsKey(name), null)));
  }
}
