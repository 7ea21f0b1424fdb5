package io.sampo.cluster.backup.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.runtime.ClockHistory;
import io.sampo.runtime.ClusterClock;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which backups a schedule's retention deletes. */
class ScheduledBackupsTest {
  private static final UUID OWN = new UUID(0, 1);
  private static final long DAY = 86_400_000;

  @Test
  void onlyTheSchedulesOwnOlderBackupsExpire() {
    var all =
        List.of(
            backup("manual", null),
            backup("namesake", new UUID(0, 2)),
            backup("a", OWN),
            backup("b", OWN),
            backup("c", OWN));

    assertThat(ScheduledBackups.expired(all, OWN, 3, "c", Set.of())).isEmpty();
    assertThat(ScheduledBackups.expired(all, OWN, 2, "c", Set.of())).containsExactly("a");
    assertThat(ScheduledBackups.expired(all, OWN, 1, "a", Set.of())).containsExactly("b");
  }

  @Test
  void aDamagedBackupDoesNotDisplaceAGoodOne() {
    var all = List.of(backup("a", OWN), backup("b", OWN), backup("c", OWN), backup("d", OWN));

    assertThat(ScheduledBackups.expired(all, OWN, 2, "d", Set.of("c"))).containsExactly("a");
    assertThat(ScheduledBackups.expired(all, OWN, 2, "d", Set.of("b", "c"))).isEmpty();
    assertThat(ScheduledBackups.expired(all, OWN, 2, "d", Set.of("b"))).containsExactly("b", "a");
    assertThat(ScheduledBackups.expired(all, OWN, 1, "d", Set.of("d"))).containsExactly("b", "a");
  }

  @Test
  void overlappingRunsLeaveABackup() {
    var all = List.of(backup("a", OWN), backup("b", OWN));

    assertThat(ScheduledBackups.expired(all, OWN, 1, "a", Set.of())).isEmpty();
    assertThat(ScheduledBackups.expired(all, OWN, 1, "b", Set.of())).containsExactly("a");
  }

  @Test
  void backupsExpireInTheirSuccessionWhateverTheirDates() {
    var byDate =
        List.of(
            dated("slow", 1, 12L),
            dated("first", 10 * DAY, 10L),
            dated("last", 13 * DAY, 13L),
            dated("fast", 400 * DAY, 11L),
            dated("released", 500 * DAY, null));

    assertThat(ScheduledBackups.expired(byDate, OWN, 2, "last", Set.of()))
        .containsExactly("fast", "first", "released");
    assertThat(ScheduledBackups.nextSequence(byDate, OWN, 5)).isEqualTo(14);
    assertThat(ScheduledBackups.nextSequence(byDate, OWN, 50)).isEqualTo(50);
  }

  @ParameterizedTest
  @ValueSource(longs = {-365 * DAY, -2 * DAY, DAY, 365 * DAY})
  void aRunThatAStepOfTheClockCausesDeletesNothing(long step) {
    var error = new AtomicLong();
    var time = new AtomicLong(1001 * DAY);
    var clock =
        new ClusterClock(
            () -> Instant.ofEpochMilli(time.get() + error.get()), time::get, ClockHistory.EMPTY);
    var daily =
        new StoredBackupSchedule.Definition(
            OWN, 0, new BackupSchedule(List.of(), 86_400, 0, 2, false));
    var all =
        List.of(
            dated("a", 1000 * DAY, 1L),
            dated("b", 1001 * DAY, 2L),
            dated("c", 1001 * DAY + step, 3L));
    assertThat(ScheduledBackups.expired(all, daily, "c", Set.of(), clock)).containsExactly("a");

    error.set(step);
    assertThat(ScheduledBackups.expired(all, daily, "c", Set.of(), clock)).isEmpty();

    time.addAndGet(DAY + 1);
    assertThat(ScheduledBackups.expired(all, daily, "c", Set.of(), clock)).containsExactly("a");
  }

  private static StoredBackup dated(String name, long millis, @Nullable Long sequence) {
    var origin = new StoredBackup.Origin(millis, millis, "nightly", OWN, null, sequence, null);
    return new StoredBackup(name, millis, List.of(), 0, 0, origin);
  }

  private static StoredBackup backup(String name, @Nullable UUID schedule) {
    return new StoredBackup(
        name,
        0,
        List.of(),
        0,
        0,
        schedule == null
            ? null
            : new StoredBackup.Origin(0, 0, "nightly", schedule, null, null, null));
  }
}
