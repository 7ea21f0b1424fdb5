package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.DiskWatch.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(7);
  private static final Path FILE = Path.of("probe");

  private final Queue<Runnable> running = new ArrayDeque<>();
  private final DiskWatch watch = new DiskWatch(this::probe, running::add, LIMIT, 0);
  private @Nullable StorageFailure failure;
  private boolean hangs;
  private int probes;
  private long nanos;

  private void probe() {
    probes++;
    if (failure != null) {
      throw new StorageException(failure);
    }
  }

  /** Ticks once a second, and lets probes finish unless the disk hangs. */
  private State after(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos += Duration.ofSeconds(1).toNanos();
      watch.tick(nanos);
      if (!hangs && !running.isEmpty()) {
        running.remove().run();
      }
    }
    return watch.state();
  }

  @Test
  void anIdleDiskThatHangsIsStalledWithinTenSecondsAndWorksAgainAfterFive() {
    assertThat(after(1)).isEqualTo(State.WORKING);
    hangs = true;
    assertThat(after(9)).isEqualTo(State.WORKING);
    assertThat(after(1)).isEqualTo(State.STALLED);
    assertThat(after(600)).isEqualTo(State.STALLED);
    assertThat(running).as("probes do not pile up").hasSize(1);

    hangs = false;
    assertThat(after(5)).isEqualTo(State.STALLED);
    assertThat(after(1)).isEqualTo(State.WORKING);
  }

  @Test
  void aSlowDiskWorksAsLongAsAnySyncFinishes() {
    hangs = true;
    for (int round = 0; round < 20; round++) {
      assertThat(after(6)).isEqualTo(State.WORKING);
      watch.onSync();
    }
  }

  @Test
  void aBusyDiskNeedsNoProbesAndAnIdleOneFew() {
    after(1);
    for (int second = 0; second < 60; second++) {
      watch.onSync();
      after(1);
    }
    assertThat(probes).isEqualTo(1);

    after(60);
    assertThat(probes).isEqualTo(21);
  }

  @Test
  void aPauseOfTheProcessIsNotBlamedOnTheDisk() {
    hangs = true;
    after(1);

    nanos += Duration.ofHours(1).toNanos();

    assertThat(after(1)).isEqualTo(State.WORKING);
  }

  @Test
  void aReadOnlyDiskHasFailedUntilProbesSucceed() {
    after(1);
    failure = new StorageFailure.Lost(FILE, "Read-only file system");
    watch.suspect();
    assertThat(after(2)).isEqualTo(State.FAILED);
    assertThat(watch.error()).get().asString().contains("Read-only file system");

    failure = null;
    assertThat(after(5)).isEqualTo(State.FAILED);
    assertThat(after(1)).isEqualTo(State.WORKING);
    assertThat(watch.error()).isEmpty();
  }

  @Test
  void aFullDiskHasNotFailed() {
    failure = new StorageFailure.DiskFull(FILE, 0);

    assertThat(after(20)).isEqualTo(State.WORKING);
  }

  @Test
  void aStoppedWalIsAFailureAlthoughProbesSucceed() {
    watch.setWalError("fsync failed");
    assertThat(after(60)).isEqualTo(State.FAILED);

    watch.setWalError(null);
    assertThat(after(5)).isEqualTo(State.WORKING);
  }

  @Test
  void probesWriteOneBlockAndNoticeAFolderThatIsGone(@TempDir Path folder) throws IOException {
    var real = DiskWatch.of(LocalDisk.INSTANCE, folder, Runnable::run, LIMIT, 0);
    real.tick(0);
    assertThat(folder.resolve(".probe")).hasSize(4096);

    Files.delete(folder.resolve(".probe"));
    Files.delete(folder);
    real.suspect();
    real.tick(0);
    real.tick(0);

    assertThat(real.state()).isEqualTo(State.FAILED);
  }
}
