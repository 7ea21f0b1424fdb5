package io.sampo.storage.journal;

import static io.sampo.storage.journal.JournalFixture.assertKept;
import static io.sampo.storage.journal.JournalFixture.get;
import static io.sampo.storage.journal.JournalFixture.letReclaim;
import static io.sampo.storage.journal.JournalFixture.numbers;
import static io.sampo.storage.journal.JournalFixture.segments;
import static io.sampo.storage.journal.JournalFixture.warnings;
import static io.sampo.storage.journal.JournalFixture.write;
import static io.sampo.storage.journal.JournalFixture.writePadded;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class WalEraserTest {
  private static final long HISTORY_BYTES = 16 << 20;
  private static final long ALL = Long.MAX_VALUE;

  @TempDir Path root;
  private final AtomicLong nanos = new AtomicLong();

  private Path folder() {
    return root.resolve("journal");
  }

  private Journal open(FaultyFiles files, long historyBytes) {
    var settings = JournalFixture.settings(files.path(1).resolveSibling(""), historyBytes);
    return Journal.open(
        files, settings, new JournalStats(), nanos::get, JournalFixture.NO_HOLDS, Set::of);
  }

  private Journal open(Path folder) {
    return open(new FaultyFiles(folder), HISTORY_BYTES);
  }

  /** Fills three segments. The replica {@code kept} has 30 events of history and 10 live ones. */
  private static void interleave(Journal journal) {
    for (int n = 1; n <= 40; n++) {
      writePadded(journal, "gone", n, n, 2000);
      writePadded(journal, "kept", n, n, 2000);
    }
    get(journal.deleteTo("kept", 30));
  }

  private static void assertOthersIntact(Journal journal) {
    assertThat(assertKept(journal, "kept")).isEqualTo(1);
    assertThat(numbers(journal, "kept")).hasSize(10);
  }

  private void runRound(Journal journal) {
    nanos.addAndGet(WalEraser.DELAY.toNanos());
    letReclaim(journal);
    letReclaim(journal);
  }

  /** Returns true if a file has the text, and a digit or a space after it. */
  private static boolean holds(Path folder, String text) throws IOException {
    var payload = Pattern.compile(text + "[0-9 ]");
    try (var files = Files.list(folder)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (payload.matcher(Files.readString(file, ISO_8859_1)).find()) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void oldHistoryIsErasedUnlessAReaderOfChangesNeedsIt() throws IOException {
    var settings = JournalFixture.settings(folder(), HISTORY_BYTES);
    var holds = new HistoryHolds(HISTORY_BYTES, pid -> pid.equals("kept") ? 0 : Long.MAX_VALUE);
    try (var journal = Journal.open(settings, new JournalStats(), nanos::get, holds, Set::of)) {
      interleave(journal);
      get(journal.deleteTo("gone", 39));
      journal.expireHistory(0);
      runRound(journal);
      assertThat(assertKept(journal, "gone")).isEqualTo(1);

      journal.expireHistory(Long.MAX_VALUE);
      letReclaim(journal);
      letReclaim(journal);

      assertThat(holds(folder(), "gone#1")).isFalse();
      assertThat(holds(folder(), "gone#39")).isFalse();
    }
    LogIndex.destroy(folder().resolve(WalRecovery.INDEX_FOLDER));
    try (var journal = open(folder())) {
      assertThat(assertKept(journal, "gone")).isEqualTo(40);
      assertThat(numbers(journal, "gone")).containsExactly(40L);
      assertOthersIntact(journal);
    }
  }

  @Test
  void erasesADeletedReplicaFromAClosedWalAndKeepsTheOthers() throws IOException {
    try (var journal = open(folder())) {
      interleave(journal);
      writePadded(journal, "gone", 41, 41, 2000);
      assertThatThrownBy(() -> ClosedWalEraser.erase(folder(), "gone"::equals))
          .hasMessageContaining("its folder is in use");
    }
    assertThat(holds(folder(), "gone#")).isTrue();

    assertThat(ClosedWalEraser.erase(folder(), "gone"::equals)).containsExactly("kept");

    assertThat(holds(folder(), "gone#")).isFalse();
    try (var journal = open(folder())) {
      assertOthersIntact(journal);
      assertThat(numbers(journal, "gone")).isEmpty();
    }
  }

  @Test
  void erasesADeletedReplicaAndKeepsTheHistoryAndAgeOfOthers() throws IOException {
    var written = FileTime.fromMillis(1_000_000);
    try (var journal = open(folder())) {
      interleave(journal);
      Files.setLastModifiedTime(segments(folder()).getFirst(), written);
      get(journal.deleteTo("gone", ALL));
      runRound(journal);

      assertThat(holds(folder(), "gone#")).isFalse();
      assertThat(Files.getLastModifiedTime(segments(folder()).getFirst())).isEqualTo(written);
      assertOthersIntact(journal);
      write(journal, "later", 1, 3);
    }
    LogIndex.destroy(folder().resolve(WalRecovery.INDEX_FOLDER));
    var warnings =
        warnings(() -> {
          try (var journal = open(folder())) {
            assertOthersIntact(journal);
            assertThat(numbers(journal, "later")).hasSize(3);
            assertThat(get(journal.highest("gone"))).isEqualTo(40);
            assertThat(journal.retainedIds()).containsExactlyInAnyOrder("kept", "later");
          }
        });
    assertThat(warnings).singleElement().asString().contains("rebuilt");
  }

  @Test
  void anIdleLogErasesByItself() throws IOException {
    var files = new FaultyFiles(folder());
    try (var journal = open(files, HISTORY_BYTES)) {
      write(journal, "gone", 1, 1);
      get(journal.deleteTo("gone", ALL));
      var drafted = new CompletableFuture<Boolean>();
      files.beforeForce = () -> drafted.complete(true);
      nanos.addAndGet(WalEraser.DELAY.minusMillis(20).toNanos());
      get(journal.highest("gone"));
      nanos.addAndGet(WalEraser.DELAY.toNanos());
      get(drafted);
    }
    assertThat(holds(folder(), "gone#")).isFalse();
  }

  @Test
  void erasesWhatWasFlushedBeforeTheDeletionAndKeepsTheNextReplicaOfTheShard() throws IOException {
    try (var journal = open(new FaultyFiles(folder()), 0)) {
      write(journal, "kept", 1, 1);
      writePadded(journal, "shard", 1, 3, 100);
      get(journal.deleteTo("shard", 3));
      get(journal.deleteTo("shard", ALL));
      write(journal, "shard", 4, 4);
      runRound(journal);

      assertThat(holds(folder(), "shard#3")).isFalse();
      assertThat(JournalFixture.texts(journal, "shard")).containsExactly("shard#4");
    }
  }

  @Test
  void erasesTheOriginalsOfCompactedEvents() throws IOException {
    try (var journal = open(folder())) {
      write(journal, "idle", 1, 3);
      write(journal, "gone", 1, 3);
      writePadded(journal, "kept", 1, 60, 4000);
      get(journal.deleteTo("kept", 60));
      get(journal.deleteTo("gone", ALL));
      runRound(journal);
      get(journal.deleteTo("idle", ALL));
      runRound(journal);

      assertThat(holds(folder(), "idle#")).isFalse();
      assertThat(assertKept(journal, "kept")).isEqualTo(1);
    }
  }

  @Test
  void manyDeletionsShareOneRewriteOfOnlyTheirSegments() throws IOException {
    var files = new FaultyFiles(folder());
    try (var journal = open(files, HISTORY_BYTES)) {
      writePadded(journal, "kept", 1, 40, 4000);
      get(journal.deleteTo("kept", 40));
      for (int id = 0; id < 100; id++) {
        write(journal, id + "-gone", 1, 1);
        get(journal.deleteTo(id + "-gone", ALL));
      }
      files.read.clear();
      runRound(journal);
      runRound(journal);

      assertThat(holds(folder(), "gone#")).isFalse();
      assertThat(files.drafts).hasValue(1);
      assertThat(files.read).containsExactly(3);
    }
    var reopened = new FaultyFiles(folder());
    try (var journal = open(reopened, HISTORY_BYTES)) {
      runRound(journal);
      assertThat(reopened.drafts).hasValue(0);
    }
  }

  @Test
  void aStartFinishesWhatAKillHasInterrupted() throws IOException {
    var files = new FaultyFiles(folder());
    List<Path> crashes = new ArrayList<>();
    try (var journal = open(files, HISTORY_BYTES)) {
      interleave(journal);
      get(journal.deleteTo("gone", ALL));
      files.beforeForce =
          () -> {
            if (files.forces.get() % 4 == 0) {
              crashes.add(root.resolve("crash-" + crashes.size()));
              try {
                JournalFixture.copy(folder(), crashes.getLast());
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }
          };
      runRound(journal);
    }
    assertThat(crashes).hasSizeGreaterThan(2);
    for (var crash : crashes) {
      try (var journal = open(crash)) {
        runRound(journal);
        assertThat(holds(crash, "gone#")).isFalse();
        assertOthersIntact(journal);
      }
    }
  }

  @Test
  void aFullDiskOrAFailedDraftOnlyPostponesTheErasure() throws IOException {
    var files = new FaultyFiles(folder());
    try (var journal = open(files, HISTORY_BYTES)) {
      writePadded(journal, "gone", 1, 3, 100);
      get(journal.deleteTo("gone", ALL));
      files.usable = JournalFixture.settings(folder()).reserveBytes() + 100;
      runRound(journal);
      assertThat(files.drafts).hasValue(0);

      files.usable = Long.MAX_VALUE;
      files.nextWrite = new IOException("Input/output error");
      runRound(journal);
      write(journal, "kept", 1, 1);
      assertThat(holds(folder(), "gone#")).isTrue();

      runRound(journal);
      assertThat(holds(folder(), "gone#")).isFalse();
    }
  }

  @Test
  void damageStaysWhereItWasAndAReadErrorLosesNothing() throws IOException {
    var files = new FaultyFiles(folder());
    try (var journal = open(files, HISTORY_BYTES)) {
      interleave(journal);
      var first = segments(folder()).getFirst();
      var bytes = Files.readAllBytes(first);
      bytes[new String(bytes, ISO_8859_1).indexOf("kept#2 ")] ^= 1;
      Files.write(first, bytes);
      get(journal.deleteTo("gone", ALL));
      files.unreadable = new LogPosition(2, 30_000);
      runRound(journal);
      files.unreadable = null;

      assertThat(Files.readString(first, ISO_8859_1)).doesNotContain("gone#").contains("jept#2 ");
      assertThat(assertKept(journal, "kept")).isEqualTo(3);
    }
  }
}
