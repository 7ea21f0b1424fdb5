package io.sampo.cluster.backup.schedule;

import io.sampo.cluster.backup.schedule.StoredBackupSchedule.GoodBackup;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule.LastRun;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.job.JobHost;
import io.sampo.runtime.Futures;
import io.sampo.shard.replication.PerKeyTaskQueue;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs due schedules on this peer and commits their outcomes. A schedule stays due until then, so
 * the next supervisor repeats a run whose peer has died. Thread-safe.
 */
public final class BackupScheduler implements CollectionJob {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final int MAX_ERROR_CODE_POINTS = 500;

  /** The steps of a run. They report failures through their stages. */
  public interface Steps {
    /** Creates a backup, verifies it if the schedule asks for that, and returns its name. */
    CompletionStage<String> backUp(StoredBackupSchedule schedule);

    /** Deletes the schedule's backups beyond its retention, but never {@code newest}. */
    CompletionStage<Void> expire(StoredBackupSchedule schedule, String newest);
  }

  private final BackupSchedules schedules;
  private final Steps steps;
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  /** Runs wait here for each other, instead of on the threads that snapshots need too. */
  private final PerKeyTaskQueue<Steps> turns = new PerKeyTaskQueue<>();

  /**
   * Outcomes whose commit failed, by schedule name. The commit is retried instead of the backup.
   */
  private final Map<String, LastRun> uncommitted = new ConcurrentHashMap<>();

  public BackupScheduler(BackupSchedules schedules, Steps steps) {
    this.schedules = schedules;
    this.steps = steps;
  }

  @Override
  public Set<UUID> dueCollections(CatalogState state) {
    return due(state)
        .flatMap(stored -> stored.supervisor(state).stream())
        .collect(Collectors.toSet());
  }

  @Override
  public Worker newWorker(JobHost host) {
    return entry -> entry.map(CollectionEntry::uuid).ifPresent(this::startDue);
  }

  /** Starts the collection's due runs, unless they already run on this peer. */
  synchronized void startDue(UUID collection) {
    // Copied before the catalog is read, so that a run that ends meanwhile is not repeated.
    var busy = Set.copyOf(running);
    var state = schedules.catalog().state();
    due(state)
        .filter(stored -> !busy.contains(stored.name()))
        .filter(stored -> stored.supervisor(state).equals(Optional.of(collection)))
        .forEach(this::start);
  }

  private Stream<StoredBackupSchedule> due(CatalogState state) {
    var now = schedules.clock().instant();
    return StoredBackupSchedule.all(state).stream().filter(stored -> stored.isDue(now));
  }

  private void start(StoredBackupSchedule stored) {
    running.add(stored.name());
    Optional.ofNullable(uncommitted.remove(stored.name()))
        .filter(run -> stored.lastRun().stream().allMatch(last -> last.atMillis() < run.atMillis()))
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> turns.take(steps, () -> run(stored)))
        .thenCompose(outcome -> commit(stored, outcome))
        .whenComplete((_, _) -> running.remove(stored.name()));
  }

  private CompletionStage<LastRun> run(StoredBackupSchedule stored) {
    long started = schedules.clock().millis();
    return steps
        .backUp(stored)
        .thenCompose(
            backup -> expire(stored, backup).thenApply(_ -> new GoodBackup(backup, started)))
        .thenApply(good -> new LastRun(stored.definition().id(), started, null, good))
        .exceptionally(failure -> failed(stored, failure));
  }

  /** Applies the retention as it is set now. After a failure, the next run applies it again. */
  private CompletionStage<Void> expire(StoredBackupSchedule stored, String newest) {
    return current(stored)
        .map(now -> steps.expire(now, newest))
        .orElseGet(() -> CompletableFuture.completedStage(null))
        .exceptionally(failure -> {
          LOG.warn(
              "Cannot delete the expired backups of schedule {}: {}",
              stored.name(),
              describe(failure));
          return null;
        });
  }

  private LastRun failed(StoredBackupSchedule stored, Throwable failure) {
    var error = describe(failure);
    LOG.warn("The backup of schedule {} failed: {}", stored.name(), error);
    return new LastRun(
        stored.definition().id(),
        schedules.clock().millis(),
        error,
        current(stored).flatMap(StoredBackupSchedule::lastGood).orElse(null));
  }

  private CompletionStage<Boolean> commit(StoredBackupSchedule stored, LastRun outcome) {
    if (current(stored).isEmpty()) {
      return CompletableFuture.completedStage(false);
    }
    return schedules
        .propose()
        .apply(StoredBackupSchedule.setLastRun(stored.name(), outcome))
        .exceptionally(_ -> {
          uncommitted.put(stored.name(), outcome);
          return false;
        });
  }

  /** Looks the schedule up again; empty if it was deleted during the run. */
  private Optional<StoredBackupSchedule> current(StoredBackupSchedule stored) {
    return StoredBackupSchedule.find(schedules.catalog().state(), stored.name())
        .filter(now -> now.definition().id().equals(stored.definition().id()));
  }

  private static String describe(Throwable failure) {
    var cause = Futures.cause(failure);
    var text =
        Objects.requireNonNullElseGet(cause.getMessage(), cause::toString)
            .codePoints()
            .limit(MAX_ERROR_CODE_POINTS)
            .toArray();
    return new String(text, 0, text.length);
  }
}
