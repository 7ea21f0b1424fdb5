package io.sampo.cluster.backup.schedule;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs schedules in virtual time, with backups that end when the test says so. */
class BackupSchedulerTest implements BackupScheduler.Steps {
  private static final BackupSchedule DAILY_AT_THREE =
      new BackupSchedule(List.of(), 86_400, 10_800, 2, false);

  private final Catalog catalog =
      new Catalog(
          with(List.of(Map.of(1L, ReplicaState.ACTIVE)), List.of()), SystemScheduler.INSTANCE);
  private final List<CompletableFuture<String>> runs = new ArrayList<>();
  private final List<String> expiredAfter = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T12:00:00Z");
  private boolean hasQuorum = true;
  private final BackupSchedules schedules =
      new BackupSchedules(
          catalog, this::propose, () -> now, () -> new UUID(0, catalog.state().index()));
  private final BackupScheduler scheduler = new BackupScheduler(schedules, this);

  @BeforeEach
  void startFirstRun() {
    schedules.put("nightly", DAILY_AT_THREE);
    poll();
  }

  @Test
  void schedulesThatAreDueTogetherRunInTurn() {
    schedules.put("other", DAILY_AT_THREE);
    assertThat(poll()).isEqualTo(1);
    runs.getLast().complete("a");
    assertThat(poll()).isEqualTo(2);
  }

  @Test
  void runsOncePerIntervalAndOnceAfterAnOutage() {
    assertThat(poll()).isEqualTo(1);
    runs.getLast().complete("a");
    assertThat(pollAt("2026-01-02T02:59:59Z")).isEqualTo(1);
    assertThat(pollAt("2026-01-02T03:00:00Z")).isEqualTo(2);
    runs.getLast().complete("b");
    assertThat(pollAt("2026-01-09T10:00:00Z")).isEqualTo(3);
    assertThat(status().overdue()).isTrue();
    runs.getLast().complete("c");

    assertThat(status().overdue()).isFalse();
    assertThat(status().nextRunAt()).isEqualTo("2026-01-10T03:00:00Z");
    assertThat(expiredAfter).containsExactly("a", "b", "c");
  }

  @Test
  void aFailedRunExpiresNothingAndIsRetriedAfterAMinute() {
    runs.getLast().complete("a");
    pollAt("2026-01-02T03:00:00Z");
    runs.getLast().completeExceptionally(new IllegalStateException("no bucket"));

    assertThat(status().lastError()).isEqualTo("no bucket");
    assertThat(status().ageSec()).isEqualTo(Duration.ofHours(15).toSeconds());
    assertThat(status().lastBackup()).isEqualTo("a");
    assertThat(expiredAfter).containsExactly("a");
    assertThat(pollAt("2026-01-02T03:00:59Z")).isEqualTo(2);
    assertThat(pollAt("2026-01-02T03:01:00Z")).isEqualTo(3);
  }

  @Test
  void withoutAQuorumOnlyTheCommitIsRepeated() {
    hasQuorum = false;
    runs.getLast().complete("a");
    poll();
    hasQuorum = true;

    assertThat(poll()).isEqualTo(1);
    assertThat(status().lastBackup()).isEqualTo("a");
  }

  @Test
  void theNextSupervisorRepeatsAnUnfinishedRun() {
    var next = new BackupScheduler(schedules, this);
    next.startDue(new UUID(9, 9));
    assertThat(runs).hasSize(1);
    next.startDue(COLLECTION_ID);
    assertThat(runs).hasSize(2);
  }

  @Test
  void aScheduleWhoseLastBackupIsGoneSaysSoAndRunsAtOnce() {
    runs.getLast().complete("a");
    new LastBackupMonitor(schedules, _ -> Optional.of(true)).check();
    assertThat(poll()).isEqualTo(1);

    new LastBackupMonitor(schedules, _ -> Optional.of(false)).check();
    assertThat(status().lastError()).isEqualTo("Its last backup a is gone");
    assertThat(status().lastBackup()).isNull();
    assertThat(poll()).isEqualTo(2);
    runs.getLast().complete("b");
    assertThat(status().lastError()).isNull();
  }

  @Test
  void aBackupOnASilentPeerCountsAsGoneAfterFiveMinutes() {
    runs.getLast().complete("a");
    var monitor = new LastBackupMonitor(schedules, _ -> Optional.empty());
    for (long i = Duration.ofMinutes(5).dividedBy(LastBackupMonitor.INTERVAL); i > 0; i--) {
      monitor.check();
    }
    assertThat(poll()).isEqualTo(1);
    monitor.check();
    assertThat(poll()).isEqualTo(2);
  }

  @Test
  void aRunInTheFutureDoesNotSuspendTheSchedule() {
    runs.getLast().complete("a");
    assertThat(pollAt("2025-01-01T00:00:00Z")).isEqualTo(2);
  }

  @Test
  void aScheduleDeletedDuringItsRunLeavesNoMetadataAndExpiresNothing() {
    schedules.delete("nightly");
    runs.getLast().complete("a");

    assertThat(catalog.state().keys()).isEmpty();
    assertThat(expiredAfter).isEmpty();
  }

  @Test
  void invalidSchedulesAreRejectedOrIgnored() {
    assertThatThrownBy(() -> schedules.put("a/b", DAILY_AT_THREE))
        .hasMessageContaining("schedule name");
    assertThatThrownBy(
            () -> schedules.put("a", new BackupSchedule(List.of("absent"), 1, 0, 1, false)))
        .hasMessageContaining("`absent`");
    propose(new CatalogCommand.SetKey("sampo/backups/schedules/a", "{}"));

    assertThat(schedules.list()).map(ScheduleStatus::name).containsExactly("nightly");
  }

  @Test
  void anInvalidStoredRunDoesNotSuspendItsSchedule() {
    var id = StoredBackupSchedule.find(catalog.state(), "nightly").orElseThrow().definition().id();
    var run = "{\"id\": \"" + id + "\", \"atMillis\": %d, \"good\": {\"startedMillis\": %<d}}";
    for (var json :
        List.of(
            "null", "[1]", "{}", run.formatted(Long.MAX_VALUE), run.formatted(Long.MIN_VALUE))) {
      runs.getLast().complete("a");
      int before = runs.size();
      propose(new CatalogCommand.SetKey("sampo/backups/runs/nightly", json));

      assertThat(status().name()).isEqualTo("nightly");
      assertThat(poll()).as(json).isEqualTo(before + 1);
    }
  }

  @Override
  public CompletionStage<String> backUp(StoredBackupSchedule schedule) {
    runs.add(new CompletableFuture<>());
    return runs.getLast();
  }

  @Override
  public CompletionStage<Void> expire(StoredBackupSchedule schedule, String newest) {
    expiredAfter.add(newest);
    return CompletableFuture.completedStage(null);
  }

  private CompletionStage<Boolean> propose(CatalogCommand command) {
    if (!hasQuorum) {
      return CompletableFuture.failedStage(new IllegalStateException("no leader"));
    }
    catalog.publish(after(catalog.state(), command));
    return CompletableFuture.completedStage(true);
  }

  private int pollAt(String time) {
    now = Instant.parse(time);
    return poll();
  }

  /** Acts as the coordinator and the supervisors, and returns the number of runs so far. */
  private int poll() {
    scheduler.dueCollections(catalog.state()).forEach(scheduler::startDue);
    return runs.size();
  }

  private ScheduleStatus status() {
    return schedules.list().getFirst();
  }
}
