package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.schedule.BackupScheduler;
import io.sampo.cluster.backup.schedule.ScheduleSessions;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of a scheduled run: create, verify, and apply the retention.
 *
 * @param session stands for this process in {@link ScheduleSessions}
 */
public record ScheduledBackups(
    BackupContext context, BackupService backups, LocalBackups local, UUID session)
    implements BackupScheduler.Steps {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);

  @Override
  public CompletionStage<String> backUp(StoredBackupSchedule stored) {
    var created = context.async(() -> create(stored).name());
    return stored.schedule().verify() ? created.thenCompose(this::verified) : created;
  }

  private StoredBackup create(StoredBackupSchedule stored) {
    var all = backups.listStored(_ -> {});
    var state = context.state();
    long sequence = nextSequence(all, stored.definition().id(), state.index());
    var listed =
        all.stream()
            .flatMap(backup ->
                Optional.ofNullable(backup.origin()).map(StoredBackup.Origin::session).stream())
            .collect(Collectors.toSet());
    var sessions = ScheduleSessions.of(state, stored.name()).with(session, sequence, listed);
    Futures.join(context.commands().execute(sessions.toCommand(stored.name()), null));
    var run = new BackupCreator.ScheduledRun(stored, sequence, session);
    return PeerTasks.await(local.create(collectionsOf(stored), Optional.of(run)));
  }

  /**
   * Returns the collections of a run, or none for all. One that waits for further snapshots is new
   * and may wait for ever, so it must not stop the backups of all others.
   */
  private List<String> collectionsOf(StoredBackupSchedule stored) {
    var named = stored.schedule().collections();
    var all = context.state().collections().values();
    var whole =
        all.stream()
            .filter(entry -> RestoreRules.missing(entry).isEmpty())
            .map(CollectionEntry::name)
            .toList();
    return named.isEmpty() && whole.size() < all.size() ? whole : named;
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
    return CompletableFuture.runAsync(
        () -> {
          for (var name : findExpired(stored, newest)) {
            backups.route(name, BackupCalls.EXPIRE, new BackupCalls.OfBackup(name));
          }
        },
        context.shortTasks());
  }

  /** Checks the schedule's backups first, unless none would expire even if all are good. */
  private List<String> findExpired(StoredBackupSchedule stored, String newest) {
    // Leave out the backups that the same schedule has taken in a copy of this cluster.
    var sessions = ScheduleSessions.of(context.state(), stored.name());
    var all =
        backups.listStored(_ -> {}).stream().filter(one -> !one.isForeignTo(sessions)).toList();
    var definition = stored.definition();
    if (expired(all, definition, newest, Set.of(), context.clock()).isEmpty()) {
      return List.of();
    }
    var damaged = findDamaged(own(all, definition.id()).map(StoredBackup::name), newest);
    damaged.forEach(
        name -> LOG.warn("Backup {} is damaged, and does not count for keep_last", name));
    return expired(all, definition, newest, damaged, context.clock());
  }

  /** Returns those of the backups that cannot be restored. All stores check theirs at once. */
  private Set<String> findDamaged(Stream<String> names, String fresh) {
    var checks = new ArrayList<CompletableFuture<BackupCalls.DamagedBackups>>();
    for (var store : names.collect(Collectors.groupingBy(local::locate)).entrySet()) {
      var request = new BackupCalls.FindDamaged(store.getValue(), fresh);
      checks.add(context.peers().ask(store.getKey(), BackupCalls.FIND_DAMAGED, request));
    }
    return checks.stream()
        .flatMap(check -> PeerTasks.await(check).names().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the sequence of a schedule's next backup. The catalog index alone repeats after a
   * rollback, and the listing alone lacks the stores of peers that are down.
   */
  static long nextSequence(List<StoredBackup> all, UUID schedule, long catalogIndex) {
    return own(all, schedule)
        .mapToLong(backup -> sequence(backup) + 1)
        .reduce(catalogIndex, Math::max);
  }

  private static Stream<StoredBackup> own(List<StoredBackup> all, UUID schedule) {
    return all.stream()
        .filter(backup -> backup.origin() != null && schedule.equals(backup.origin().scheduleId()));
  }

  private static long sequence(StoredBackup backup) {
    return Optional.ofNullable(backup.origin()).map(StoredBackup.Origin::sequence).orElse(0L);
  }

  /**
   * Returns the backups that a run deletes. A step of the clock can cause a run ahead of time,
   * which spares the backups that the regular runs would still keep.
   */
  static List<String> expired(
      List<StoredBackup> byDate,
      StoredBackupSchedule.Definition definition,
      String newest,
      Set<String> damaged,
      ClusterClock clock) {
    long keepLast = definition.schedule().keepLast();
    var interval = Duration.ofSeconds(definition.schedule().intervalSec());
    var surplus = expired(byDate, definition.id(), keepLast, newest, damaged);
    long harmlessMillis = Math.max(ClusterClock.MAX_SKEW.toMillis(), interval.toMillis() / 2);
    if (surplus.isEmpty() || clock.spreadMillis(interval) <= harmlessMillis) {
      return surplus;
    }
    long horizon = clock.horizonMillis(interval.multipliedBy(keepLast));
    return byDate.stream()
        .filter(backup -> backup.takenMillis() < horizon)
        .map(StoredBackup::name)
        .filter(surplus::contains)
        .toList();
  }

  /**
   * Selects by succession, and among the backups of earlier releases by date. {@code newest} stays
   * wherever it is sorted. The last one stays too, so that two overlapping runs do not delete each
   * other's backups. A damaged backup does not count. It may have intact collections, so it stays
   * until {@code keepLast} good ones have followed it.
   */
  static List<String> expired(
      List<StoredBackup> byDate, UUID schedule, long keepLast, String newest, Set<String> damaged) {
    var own =
        own(byDate.reversed(), schedule)
            .sorted(Comparator.comparingLong(ScheduledBackups::sequence).reversed())
            .map(StoredBackup::name)
            .toList();
    var expired = new ArrayList<String>();
    long good = damaged.contains(newest) ? 0 : 1;
    for (var name : own) {
      if (!name.equals(newest)) {
        if (good >= keepLast && !name.equals(own.getFirst())) {
          expired.add(name);
        }
        good += damaged.contains(name) ? 0 : 1;
      }
    }
    return expired;
  }
}
