package io.sampo.storage.journal;

import static io.sampo.storage.journal.JournalFixture.assertKept;
import static io.sampo.storage.journal.JournalFixture.get;
import static io.sampo.storage.journal.JournalFixture.numbers;
import static io.sampo.storage.journal.JournalFixture.open;
import static io.sampo.storage.journal.JournalFixture.padded;
import static io.sampo.storage.journal.JournalFixture.texts;
import static io.sampo.storage.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.io.Tmpfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class DiskFaultTest {
  private static final long NO_HISTORY_IS_GIVEN_UP = 1L << 40;
  private static final String FULL = "No space left on device";

  @TempDir Path folder;
  private final AtomicLong nanos = new AtomicLong();

  private static StorageFailure failureOf(Throwable e) {
    var cause = e instanceof CompletionException ? e.getCause() : e;
    if (cause instanceof StorageException storage) {
      return storage.failure();
    }
    throw new AssertionError("not a failure of the storage", e);
  }

  private static void assertFails(
      Journal journal, long number, Class<? extends StorageFailure> kind) {
    assertThatThrownBy(() -> get(journal.append(TestEvent.singles("a", number, number))))
        .satisfies(e -> assertThat(failureOf(e)).isInstanceOf(kind));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 40, 100_000})
  void aFullDiskFailsTheGroupAndNothingElse(int bytesBeforeError) {
    var files = new FaultyFiles(folder);
    try (var journal = open(files, JournalFixture.settings(folder))) {
      write(journal, "a", 1, 5);
      for (long n = 6; n <= 9; n++) {
        files.bytesBeforeError = bytesBeforeError;
        files.nextWrite = new IOException(FULL);

        assertFails(journal, n, StorageFailure.DiskFull.class);

        assertThat(get(journal.highest("a"))).isEqualTo(n - 1);
        get(journal.append(List.of(List.of(TestEvent.of("a", n, "second try")))));
      }
      assertThat(numbers(journal, "a")).hasSize(9);
    }
    assertThat(
            JournalFixture.warnings(() -> {
              try (var journal = open(folder)) {
                assertThat(texts(journal, "a").subList(5, 9)).containsOnly("second try");
              }
            }))
        .isEmpty();
  }

  @Test
  void aDiskThatFillsUpWhileASegmentIsMadeFailsTheGroupAndNothingElse() {
    var files = new FaultyFiles(folder);
    var written = new TreeMap<Long, Integer>();
    try (var journal = open(files, JournalFixture.settings(folder))) {
      for (long n = 1; n <= 80; n++) {
        if (n % 2 == 0) {
          // If a new segment is due, the error hits its header; otherwise it hits the group commit.
          files.bytesBeforeError = (int) n;
          files.nextWrite = new IOException(FULL);
        }
        try {
          get(JournalFixture.writeLarge(journal, "a", n, 7000 + (int) n));
          written.put(n, 7000 + (int) n);
        } catch (CompletionException e) {
          assertThat(failureOf(e)).isInstanceOf(StorageFailure.DiskFull.class);
        }
      }
    }
    assertThat(written).hasSize(40);
    try (var journal = open(folder)) {
      assertThat(texts(journal, "a"))
          .extracting(String::length)
          .containsExactlyElementsOf(written.values());
    }
  }

  @Test
  void theReserveIsNotTouchedByWritesButByDeletions() {
    var files = new FaultyFiles(folder);
    var settings = JournalFixture.settings(folder);
    try (var journal = open(files, settings)) {
      write(journal, "a", 1, 5);
      files.usable = settings.reserveBytes() - 1;

      var warnings =
          JournalFixture.warnings(() -> {
            for (int i = 0; i < 20; i++) {
              assertFails(journal, 6, StorageFailure.DiskFull.class);
            }
          });

      assertThat(warnings).singleElement().asString().contains("no space left");
      get(journal.deleteTo("a", 4));
      assertThat(numbers(journal, "a")).containsExactly(5L);
      files.usable = Long.MAX_VALUE;
      write(journal, "a", 6, 6);
      assertThat(numbers(journal, "a")).containsExactly(5L, 6L);
    }
  }

  @Test
  void aFailedForceStopsTheJournalAndItsGroupNeverComesBack() {
    var files = new FaultyFiles(folder);
    try (var journal = openOnTestClock(files)) {
      write(journal, "a", 1, 5);
      files.force = new IOException("Input/output error");
      assertFails(journal, 6, StorageFailure.Lost.class);

      files.force = null;
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      assertThat(get(journal.highest("a"))).isEqualTo(5);
      assertFails(journal, 6, StorageFailure.Lost.class);
      assertThat(numbers(journal, "a")).hasSize(5);
    }
    try (var journal = open(folder)) {
      assertThat(numbers(journal, "a")).hasSize(5);
      write(journal, "a", 6, 6);
    }
  }

  @Test
  void aFullDiskDetectedByFsyncStopsTheJournalUntilItsGroupIsRolledBack() {
    var files = new FaultyFiles(folder);
    try (var journal = openOnTestClock(files)) {
      write(journal, "a", 1, 5);
      files.force = new IOException(FULL);
      assertFails(journal, 6, StorageFailure.DiskFull.class);
      files.force = null;
      assertFails(journal, 6, StorageFailure.DiskFull.class);

      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      get(journal.highest("a")); // a step that began before the clock moved may take one request
      write(journal, "a", 6, 7);
      assertThat(numbers(journal, "a")).hasSize(7);
    }
  }

  @Test
  void aFailedFsyncStopsTheJournalForGoodIfCommitsDoNotWaitForOne() {
    var files = new FaultyFiles(folder);
    var settings = JournalFixture.settings(folder, JournalSettings.Fsync.NEVER);
    try (var journal = open(files, settings)) {
      get(JournalFixture.writeLarge(journal, "a", 1, JournalFixture.SEGMENT_BYTES));
      files.beforeForce = () -> files.force = files.force == null ? new IOException(FULL) : null;
      assertFails(journal, 2, StorageFailure.DiskFull.class);
      files.beforeForce = null;
      assertFails(journal, 2, StorageFailure.DiskFull.class);
    }
  }

  @Test
  void aReadErrorThatIsNoDamageFailsOnlyTheReplay() {
    var files = new FaultyFiles(folder);
    try (var journal = open(files, JournalFixture.settings(folder))) {
      write(journal, "a", 1, 5);
      files.readError = new IOException("Cannot allocate memory");
      assertThatThrownBy(() -> numbers(journal, "a"))
          .satisfies(e -> assertThat(failureOf(e)).isInstanceOf(StorageFailure.Unavailable.class));

      files.readError = null;
      assertThat(numbers(journal, "a")).hasSize(5);
      assertThat(journal.firstRetained("a")).isEqualTo(1);
    }
  }

  @Test
  void anErrorOfAWriteStopsTheJournalUntilTheDiskWorksAgain() {
    var files = new FaultyFiles(folder);
    try (var journal = openOnTestClock(files)) {
      write(journal, "a", 1, 5);
      files.bytesBeforeError = 100_000;
      files.nextWrite = new IOException("Read-only file system");
      files.truncate = files.nextWrite;
      assertFails(journal, 6, StorageFailure.Unavailable.class);
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      assertFails(journal, 6, StorageFailure.Unavailable.class);
      assertThatThrownBy(() -> get(journal.deleteTo("a", 1)))
          .satisfies(e -> assertThat(failureOf(e)).isInstanceOf(StorageFailure.Unavailable.class));
      assertThat(numbers(journal, "a")).hasSize(5);

      files.truncate = null;
      get(journal.highest("a")); // a failed attempt to resume starts its pause when it ends
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      get(journal.highest("a")); // a step that began before the clock moved may take one request
      write(journal, "a", 6, 7);
    }
    try (var journal = open(folder)) {
      assertThat(numbers(journal, "a")).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
    }
  }

  private Journal openOnTestClock(FaultyFiles files) {
    return Journal.open(
        files,
        JournalFixture.settings(folder),
        new JournalStats(),
        nanos::get,
        JournalFixture.NO_HOLDS,
        Set::of);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGroupWhoseRollbackFailsIsRolledBackOnClose(boolean writeFails) {
    var files = new FaultyFiles(folder);
    try (var journal = open(files, JournalFixture.settings(folder))) {
      write(journal, "a", 1, 5);
      var error = new IOException("Input/output error");
      files.truncate = error;
      if (writeFails) {
        files.bytesBeforeError = 100_000;
        files.nextWrite = new IOException(FULL);
        assertFails(journal, 6, StorageFailure.DiskFull.class);
        assertFails(journal, 6, StorageFailure.DiskFull.class);
      } else {
        files.force = error;
        assertFails(journal, 6, StorageFailure.Lost.class);
        files.force = null;
        assertFails(journal, 6, StorageFailure.Lost.class);
      }
      assertThat(get(journal.highest("a"))).isEqualTo(5);
      files.truncate = null;
    }
    assertThat(
            JournalFixture.warnings(() -> {
              try (var journal = open(folder)) {
                assertThat(numbers(journal, "a")).hasSize(5);
              }
            }))
        .isEmpty();
  }

  /**
   * Simulates a power loss during an fsync: any subset of the unsynced pages may have reached the
   * disk.
   */
  @ParameterizedTest
  @ValueSource(longs = {0, NO_HISTORY_IS_GIVEN_UP, JournalFixture.SEGMENT_BYTES})
  void whatWasAcknowledgedSurvivesEveryCrash(long historyBytes) throws Exception {
    runCrashes(Long.getLong("seed", 99L), 10, historyBytes);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(longs = {0, NO_HISTORY_IS_GIVEN_UP, JournalFixture.SEGMENT_BYTES})
  void acknowledgedEventsSurviveCrashesWithMoreSeeds(long historyBytes) throws Exception {
    runCrashes(109, 50, historyBytes);
  }

  private void runCrashes(long first, int count, long historyBytes) throws Exception {
    for (long seed = first; seed < first + count; seed++) {
      try {
        crashAndRecover(
            new PowerLossSimulator(folder.resolve("round-" + seed), seed), historyBytes);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dseed=" + seed, e);
      }
    }
  }

  private static void crashAndRecover(PowerLossSimulator crash, long historyBytes)
      throws Exception {
    var home = crash.home();
    var files = new FaultyFiles(home);
    try (var journal = open(files, JournalFixture.settings(home, historyBytes))) {
      files.beforeForce = () -> crash.beforeForce(files.forces.get());
      var chains = new ArrayList<CompletableFuture<?>>();
      for (int p = 0; p < 5; p++) {
        String pid = "p" + p;
        CompletableFuture<?> chain = CompletableFuture.completedFuture(null);
        for (long n = 1; n <= 24; n += 2) {
          long number = n;
          chain =
              chain
                  .thenCompose(_ ->
                      journal.append(
                          List.of(
                              List.of(
                                  TestEvent.of(pid, number, padded(pid, number, crash.size())),
                                  TestEvent.of(
                                      pid, number + 1, padded(pid, number + 1, crash.size()))))))
                  .thenRun(() -> crash.acknowledged(pid, number + 1));
          if (n % 8 == 7) {
            chain =
                chain
                    .thenCompose(_ -> journal.deleteTo(pid, number - 2))
                    .thenRun(() -> crash.deleted(pid, number - 2));
          }
        }
        chains.add(chain);
      }
      get(CompletableFuture.allOf(chains.toArray(CompletableFuture[]::new)));
    }
    var image = crash.image();
    try (var journal = open(JournalFixture.settings(image, historyBytes))) {
      for (int p = 0; p < 5; p++) {
        String pid = "p" + p;
        var found = numbers(journal, pid);
        long acknowledged = crash.acknowledgedOf(pid);
        long highest = get(journal.highest(pid));
        assertThat(highest)
            .as("round %d, %s", crash.seed(), pid)
            .isGreaterThanOrEqualTo(acknowledged);
        assertThat(highest % 2).as("an atomic write is whole").isZero();
        long first = found.isEmpty() ? highest + 1 : found.getFirst();
        assertThat(first).as("deleted of %s", pid).isGreaterThan(crash.deletedOf(pid));
        assertThat(found)
            .as("round %d, %s", crash.seed(), pid)
            .isEqualTo(LongStream.rangeClosed(first, highest).boxed().toList());
        long kept = assertKept(journal, pid);
        if (historyBytes == NO_HISTORY_IS_GIVEN_UP) {
          assertThat(kept).as("round %d, %s", crash.seed(), pid).isEqualTo(1);
        }
        write(journal, pid, highest + 1, highest + 1);
      }
    }
    LogIndex.destroy(home);
    LogIndex.destroy(image);
  }

  @Test
  void closesAlthoughTheDiskFailsBeforeTheLastCommit() {
    var files = new FaultyFiles(folder);
    try (var _ = open(files, JournalFixture.settings(folder))) {
      // The commit finds the segment's end unreadable, and cannot begin the next segment.
      files.readError = new IOException("Input/output error");
      files.force = new IOException("Input/output error");
    }

    try (var journal = open(folder)) {
      write(journal, "a", 1, 2);
      assertThat(numbers(journal, "a")).containsExactly(1L, 2L);
    }
  }

  @Test
  void replaysGoOnWhileAForceHangs() {
    var files = new FaultyFiles(folder);
    try (var journal = open(files, JournalFixture.settings(folder));
        var gate = new FsyncGate()) {
      write(journal, "a", 1, 300);
      files.beforeForce = gate;
      var write = journal.append(TestEvent.singles("a", 301, 301));
      gate.awaitReached();

      assertThat(numbers(journal, "a")).hasSize(300);

      gate.open();
      get(write);
      assertThat(numbers(journal, "a")).hasSize(301);
    }
  }

  /** Uses a dedicated file system that really runs out of space. */
  @ParameterizedTest
  @ValueSource(longs = {3 << 20, 0})
  void aRealDiskThatIsFullAndThenIsNot(long reserveBytes) throws Exception {
    try (var disk = mountSmallDisk()) {
      fillAndEmpty(disk.path(), reserveBytes);
    }
  }

  /** Writes many times the disk's size; everything but the latest data is reclaimable history. */
  @Test
  void aRealDiskIsNeverFullBecauseOfHistory() throws Exception {
    try (var disk = mountSmallDisk()) {
      var settings = smallDiskSettings(disk.path(), 3 << 20, NO_HISTORY_IS_GIVEN_UP);
      try (var journal = open(settings)) {
        for (long n = 1; n <= 6000; n++) {
          JournalFixture.writePadded(journal, "a", n, n, n % 7 == 0 ? 40_000 : 500);
          if (n % 20 == 0) {
            get(journal.deleteTo("a", n - 5));
          }
        }
        assertThat(assertKept(journal, "a")).isBetween(4000L, 5900L);
      }
      try (var journal = open(settings)) {
        assertThat(assertKept(journal, "a")).isBetween(4000L, 5900L);
      }
    }
  }

  private Tmpfs mountSmallDisk() throws IOException {
    return Tmpfs.mount(folder.resolve("small"), "12m");
  }

  private static JournalSettings smallDiskSettings(
      Path mount, long reserveBytes, long historyBytes) {
    var home = mount.resolve("journal");
    var defaults = JournalFixture.settings(home, JournalSettings.Fsync.ALWAYS);
    return new JournalSettings(
        home,
        defaults.fsync(),
        defaults.fsyncInterval(),
        1 << 20,
        defaults.bufferBytes(),
        defaults.groupBytes(),
        defaults.maxWriteBytes(),
        defaults.queueLength(),
        reserveBytes,
        historyBytes,
        defaults.reclaimLag(),
        defaults.replayThreads());
  }

  private static void fillAndEmpty(Path mount, long reserveBytes) throws IOException {
    var settings = smallDiskSettings(mount, reserveBytes, 0);
    Files.createDirectories(mount);
    var filler = mount.resolve("filler");
    Files.write(filler, new byte[(int) ((7 << 20) - reserveBytes)]);
    var written = new TreeMap<Long, Integer>();
    int failed = 0;
    try (var journal = open(settings)) {
      for (long n = 1; n <= 1500; n++) {
        int size = n % 7 == 0 ? 40_000 : 500;
        try {
          get(JournalFixture.writeLarge(journal, "a", n, size));
          written.put(n, size);
        } catch (CompletionException e) {
          failed++;
        }
        if (n == 1200) {
          assertThat(failed).isPositive();
          assertThat(texts(journal, "a")).hasSize(written.size());
          Files.delete(filler);
        }
      }
      assertThat(written.lastKey()).as("writes go on when space is back").isGreaterThan(1200);
      assertLengths(journal, written);
    }
    Files.write(filler, new byte[0]);
    try (var journal = open(settings)) {
      assertLengths(journal, written);
    }
  }

  private static void assertLengths(Journal journal, Map<Long, Integer> written) {
    assertThat(numbers(journal, "a")).containsExactlyElementsOf(written.keySet());
    assertThat(texts(journal, "a"))
        .extracting(String::length)
        .containsExactlyElementsOf(written.values());
  }
}
