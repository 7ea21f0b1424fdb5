package io.sampo.cluster.backup.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which backups a schedule's retention deletes. */
class ScheduledBackupsTest {
  private static final UUID OWN = new UUID(0, 1);

  @Test
  void onlyTheSchedulesOwnOlderBackupsExpire() {
    var all =
        List.of(
            backup("manual", null),
            backup("namesake", new UUID(0, 2)),
            backup("a", OWN),
            backup("b", OWN),
            backup("c", OWN));

    assertThat(ScheduledBackups.expired(all, OWN, 3, "c")).isEmpty();
    assertThat(ScheduledBackups.expired(all, OWN, 2, "c")).containsExactly("a");
    assertThat(ScheduledBackups.expired(all, OWN, 1, "a")).containsExactly("b");
  }

  @Test
  void overlappingRunsLeaveABackup() {
    var all = List.of(backup("a", OWN), backup("b", OWN));

    assertThat(ScheduledBackups.expired(all, OWN, 1, "a")).isEmpty();
    assertThat(ScheduledBackups.expired(all, OWN, 1, "b")).containsExactly("a");
  }

  private static StoredBackup backup(String name, @Nullable UUID schedule) {
    return new StoredBackup(
        name,
        0,
        List.of(),
        0,
        0,
        schedule == null ? null : new StoredBackup.Origin(0, 0, "nightly", schedule, null));
  }
}
