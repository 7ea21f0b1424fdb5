package io.sampo.storage.journal;

import static io.sampo.storage.journal.JournalFixture.assertKept;
import static io.sampo.storage.journal.JournalFixture.get;
import static io.sampo.storage.journal.JournalFixture.numbers;
import static io.sampo.storage.journal.JournalFixture.open;
import static io.sampo.storage.journal.JournalFixture.texts;
import static io.sampo.storage.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.LevelDb;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class WalRecoveryTest {
  @TempDir Path temp;

  /** Opens and closes the journal, and returns the warnings that it logged. */
  private static List<String> warningsOfStart(Path folder) {
    return JournalFixture.warnings(() -> open(folder).close());
  }

  /** Opens the journal, which must succeed, and replays the id "a". */
  private static void replay(Path folder) {
    try (var journal = assertDoesNotThrow(() -> open(folder))) {
      numbers(journal, "a");
    }
  }

  /** Builds a journal directory as a power loss leaves it: the index lags behind the WAL. */
  private Path crashed(String name, Path index, Path log) throws IOException {
    var folder = temp.resolve(name);
    JournalFixture.copy(log, folder);
    LogIndex.destroy(folder.resolve(WalRecovery.INDEX_FOLDER));
    JournalFixture.copy(
        index.resolve(WalRecovery.INDEX_FOLDER), folder.resolve(WalRecovery.INDEX_FOLDER));
    return folder;
  }

  private static Path last(Path folder) throws IOException {
    return JournalFixture.segments(folder).getLast();
  }

  private static void cut(Path file, long length) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(length);
    }
  }

  private static void flip(Path file, long offset, int bit) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
      var one = ByteBuffer.allocate(1);
      channel.read(one, offset);
      one.put(0, (byte) (one.get(0) ^ (1 << bit)));
      channel.write(one.flip(), offset);
    }
  }

  private static List<Long> upTo(long last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  @Test
  void aCutInTheLastRecordsLeavesWhatWasWholeBeforeIt() throws IOException {
    checkCuts(8);
  }

  @Test
  @Tag("long")
  void everyCutOfTheLastRecordsLeavesWhatWasWholeBeforeIt() throws IOException {
    checkCuts(1);
  }

  /** Cuts the WAL at every multiple of the stride, and within one byte of each record's end. */
  private void checkCuts(int strideBytes) throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      write(journal, "a", 1, 20);
    }
    var old = temp.resolve("old");
    JournalFixture.copy(home, old);
    var ends = new ArrayList<Long>();
    ends.add(Files.size(last(home)));
    try (var journal = open(home)) {
      for (long n = 21; n <= 22; n++) {
        write(journal, "a", n, n);
        ends.add(Files.size(last(home)));
      }
      get(
          journal.append(
              List.of(
                  List.of(
                      TestEvent.of("a", 23, "first of two"),
                      TestEvent.of("a", 24, "second of two")))));
      ends.add(Files.size(last(home)));
      get(journal.deleteTo("a", 2));
      ends.add(Files.size(last(home)));
    }
    long[] highest = {20, 21, 22, 24, 24};

    for (long length = ends.getFirst(); length <= ends.getLast(); length++) {
      if (length % strideBytes != 0
          && LongStream.rangeClosed(length - 1, length + 1).noneMatch(ends::contains)) {
        continue;
      }
      var folder = crashed("cut-" + length, old, home);
      cut(last(folder), length);
      int whole = 0;
      while (whole + 1 < ends.size() && ends.get(whole + 1) <= length) {
        whole++;
      }

      long tail = length - ends.get(whole);
      long first = whole == 4 ? 3 : 1;
      long last = highest[whole];
      var warnings =
          JournalFixture.warnings(() -> {
            try (var journal = open(folder)) {
              assertThat(numbers(journal, "a"))
                  .isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
              assertThat(get(journal.highest("a"))).isEqualTo(last);
              write(journal, "a", last + 1, last + 1);
            }
          });

      if (tail == 0) {
        assertThat(warnings).as("cut at %d", length).isEmpty();
      } else {
        assertThat(warnings).as("cut at %d", length).hasSize(1);
        assertThat(warnings.getFirst())
            .contains(last(folder).toString(), tail + " bytes from byte " + ends.get(whole));
      }
      if (length % 16 == 0) {
        assertThat(warningsOfStart(folder)).as("cut at %d", length).isEmpty();
      }
      LogIndex.destroy(folder);
    }
  }

  @Test
  void randomTailsNeverCostAnythingBeforeThem() throws IOException {
    long seed = Long.getLong("seed", 4711L);
    System.out.println("RecoveryTest seed " + seed);
    var random = new Random(seed);
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      write(journal, "a", 1, 30);
    }
    for (int round = 0; round < 60; round++) {
      var folder = temp.resolve("tail-" + round);
      JournalFixture.copy(home, folder);
      var junk = new byte[1 + random.nextInt(300)];
      if (random.nextBoolean()) {
        random.nextBytes(junk);
      }
      Files.write(last(folder), junk, StandardOpenOption.APPEND);
      if (random.nextInt(4) == 0) {
        LogIndex.destroy(folder.resolve(WalRecovery.INDEX_FOLDER));
      }

      try (var journal = open(folder)) {
        assertThat(numbers(journal, "a")).as("round %d", round).isEqualTo(upTo(30));
        write(journal, "a", 31, 31);
      }
      assertThat(warningsOfStart(folder)).isEmpty();
      LogIndex.destroy(folder);
    }
  }

  @Test
  void aTruncatedTailThatTheIndexCoversIsReportedAsDataLoss() throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      write(journal, "a", 1, 10);
    }
    cut(last(home), Files.size(last(home)) - 1);

    var warnings = warningsOfStart(home);

    assertThat(warnings).anyMatch(line -> line.contains("acknowledged"));
    try (var journal = open(home)) {
      assertThat(texts(journal, "a", 1, 9, 9)).hasSize(9);
      assertThat(get(journal.highest("a"))).isEqualTo(10);
      assertThatExceptionOfType(StorageException.class).isThrownBy(() -> numbers(journal, "a"));
    }
  }

  @Test
  void aFlippedBitInTheMiddleFailsTheReplay() throws IOException {
    long seed = Long.getLong("seed", 815L);
    System.out.println("RecoveryTest seed " + seed);
    var random = new Random(seed);
    var home = temp.resolve("home");
    open(home).close();
    var old = temp.resolve("old");
    JournalFixture.copy(home, old);
    long middle;
    try (var journal = open(home)) {
      write(journal, "a", 1, 20);
      middle = Files.size(last(home));
      write(journal, "a", 21, 22);
    }
    for (int round = 0; round < 60; round++) {
      var folder = crashed("flip-" + round, old, home);
      long at = SegmentHeader.BYTES + random.nextLong(middle - SegmentHeader.BYTES);
      flip(last(folder), at, random.nextInt(8));

      assertThatExceptionOfType(StorageException.class)
          .as("flipped at %d", at)
          .isThrownBy(() -> replay(folder))
          .satisfies(e -> {
            var corrupt = (StorageFailure.Corrupt) e.failure();
            assertThat(corrupt.file()).isEqualTo(folder.resolve("0000000001.log"));
            assertThat(corrupt.offsetBytes()).isLessThanOrEqualTo(at).isGreaterThan(at - 200);
          });
      LogIndex.destroy(folder);
    }
  }

  @Test
  void aFlippedBitBelowTheIndexIsFoundWhenTheEventIsRead() throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      write(journal, "a", 1, 20);
    }
    flip(last(home), SegmentHeader.BYTES + LogRecord.HEADER_BYTES + 3, 1);

    try (var journal = open(home)) {
      assertThatExceptionOfType(StorageException.class)
          .isThrownBy(() -> numbers(journal, "a"))
          .satisfies(e -> assertThat(e.failure()).isInstanceOf(StorageFailure.Corrupt.class));
    }
  }

  @Test
  void aDamagedSegmentBeforeTheLastFailsTheReplay() throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      for (int n = 1; n <= 40; n++) {
        get(JournalFixture.writeLarge(journal, "a", n, 4000));
      }
    }
    assertThat(JournalFixture.segments(home)).hasSizeGreaterThan(2);
    for (int kind = 0; kind < 3; kind++) {
      var folder = temp.resolve("kind-" + kind);
      JournalFixture.copy(home, folder);
      LogIndex.destroy(folder.resolve(WalRecovery.INDEX_FOLDER));
      var first = JournalFixture.segments(folder).getFirst();
      switch (kind) {
        case 0 -> flip(first, Files.size(first) - 1, 0);
        case 1 -> cut(first, Files.size(first) - 1);
        default -> flip(first, SegmentHeader.BYTES, 0);
      }

      assertThatExceptionOfType(StorageException.class)
          .isThrownBy(() -> replay(folder))
          .satisfies(e -> {
            assertThat(e.failure()).isInstanceOf(StorageFailure.Corrupt.class);
            assertThat(e.getMessage()).contains(first.toString()).doesNotContain("\n");
          });
    }
  }

  /** The pages of a group commit that was never fsynced may reach the disk in any order. */
  @Test
  void aHoleInAGroupThatWasNeverForcedIsATornTail() throws IOException {
    var home = temp.resolve("home");
    var files = new FaultyFiles(home);
    var old = temp.resolve("old");
    long whole;
    try (var journal = open(files, JournalFixture.settings(home));
        var gate = new FsyncGate()) {
      write(journal, "a", 1, 5);
      whole = Files.size(last(home));
      JournalFixture.copy(home, old);
      files.beforeForce = gate;
      var first = journal.append(TestEvent.singles("a", 6, 6));
      gate.awaitReached();
      var group =
          List.of(
              journal.append(TestEvent.singles("b", 1, 1)),
              journal.append(TestEvent.singles("c", 1, 1)),
              journal.append(TestEvent.singles("d", 1, 1)));
      gate.open();
      get(first);
      group.forEach(JournalFixture::get);
    }
    long record = LogRecord.HEADER_BYTES;
    var folder = crashed("hole", old, home);
    // The second of the group's three records is corrupt; the third is intact.
    long sixth = whole;
    long sixthEnd = sixth + lengthAt(last(folder), sixth);
    long b = sixthEnd;
    long c = b + lengthAt(last(folder), b);
    flip(last(folder), c + record, 0);

    var warnings = warningsOfStart(folder);

    assertThat(warnings).singleElement().asString().contains("bytes from byte " + c);
    try (var journal = open(folder)) {
      assertThat(numbers(journal, "a")).isEqualTo(upTo(6));
      assertThat(numbers(journal, "b")).hasSize(1);
      assertThat(numbers(journal, "c")).isEmpty();
      assertThat(numbers(journal, "d")).isEmpty();
    }

    // The group states that the preceding record was durable, so damage there is corruption, not a
    // torn tail.
    var damaged = crashed("damaged", old, home);
    flip(last(damaged), sixth + record, 0);
    assertThatExceptionOfType(StorageException.class).isThrownBy(() -> replay(damaged));

    // Likewise, an index that covers the group proves that the group itself was durable.
    var known = temp.resolve("known");
    JournalFixture.copy(home, known);
    flip(last(known), c + record, 0);
    try (var journal = open(known)) {
      assertThatExceptionOfType(StorageException.class).isThrownBy(() -> numbers(journal, "c"));
    }
  }

  private static int lengthAt(Path file, long offset) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
      var four = ByteBuffer.allocate(4).order(java.nio.ByteOrder.LITTLE_ENDIAN);
      channel.read(four, offset + LogRecord.AT_LENGTH);
      return four.getInt(0);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 31, 32})
  void aSegmentThatWasNeverFinishedIsMadeAnew(int bytes) throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      write(journal, "a", 1, 10);
    }
    var header = new byte[bytes];
    SegmentHeader.of(2).get(header);
    if (bytes == 32) {
      header[20] = 1;
    }
    Files.write(home.resolve("0000000002.log"), header);

    assertThat(warningsOfStart(home)).singleElement().asString().contains("never finished");
    try (var journal = open(home)) {
      write(journal, "a", 11, 11);
      assertThat(numbers(journal, "a")).isEqualTo(upTo(11));
    }
  }

  @Test
  void aLostIndexIsBuiltAnewWithOneWarning() throws IOException {
    var home = filled();
    LogIndex.destroy(home.resolve(WalRecovery.INDEX_FOLDER));

    var warnings = warningsOfStart(home);

    assertThat(warnings).singleElement().asString().contains("index", "rebuilt");
    assertFilled(home);
  }

  @Test
  void takesOverTheNativeIndexOfAnEarlierRelease() throws IOException {
    var home = filled();
    var current = home.resolve(WalRecovery.INDEX_FOLDER);
    var earlier = Files.createDirectory(home.resolve("index"));
    try (var from = LevelDb.open(current, false);
        var entries = from.iterator();
        var to = LevelDb.open(earlier, LevelDb.nativeWorks())) {
      entries.seekToFirst();
      entries.forEachRemaining(entry -> to.put(entry.getKey(), entry.getValue()));
    }
    LogIndex.destroy(current);

    assertThat(warningsOfStart(home)).isEmpty();
    assertThat(earlier).doesNotExist();
    assertFilled(home);
  }

  @Test
  void noDamageToOneIndexFileChangesTheEvents() throws IOException {
    var intact = filled();
    var withTables = temp.resolve("tables");
    JournalFixture.copy(intact, withTables);
    open(withTables).close();
    var random = new Random(1);
    for (var original : List.of(intact, withTables)) {
      for (var name : LocalDisk.INSTANCE.list(original.resolve(WalRecovery.INDEX_FOLDER))) {
        for (int round = 0; round < 8; round++) {
          var home = temp.resolve("damaged");
          JournalFixture.copy(original, home);
          damage(home.resolve(WalRecovery.INDEX_FOLDER).resolve(name), round, random);

          assertThatCode(() -> assertFilled(home))
              .as("%s of %s, round %d", name, original.getFileName(), round)
              .doesNotThrowAnyException();
          LogIndex.destroy(home);
        }
      }
    }
  }

  /** Deletes the file in round 0, truncates it in round 1, and flips one bit in later rounds. */
  private static void damage(Path file, int round, Random random) throws IOException {
    var bytes = Files.readAllBytes(file);
    if (round == 0 || bytes.length == 0) {
      Files.delete(file);
    } else if (round == 1) {
      Files.write(file, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
    } else {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      Files.write(file, bytes);
    }
  }

  @Test
  void aBrokenIndexIsBuiltAnewWithOneWarning() throws IOException {
    for (String victim : List.of("CURRENT", "MANIFEST", ".log", ".sst")) {
      var home = filled();
      int broken = 0;
      try (var files = Files.list(home.resolve(WalRecovery.INDEX_FOLDER))) {
        for (Path file : files.toList()) {
          if (file.getFileName().toString().contains(victim) && Files.size(file) > 0) {
            var bytes = Files.readAllBytes(file);
            for (int i = 0; i < bytes.length; i++) {
              bytes[i] ^= 0x55;
            }
            Files.write(file, bytes);
            broken++;
          }
        }
      }

      var warnings = warningsOfStart(home);

      assertThat(warnings).as(victim).hasSize(broken == 0 ? 0 : 1);
      assertFilled(home);
      LogIndex.destroy(home);
    }
  }

  @Test
  void anIndexOfAnotherLogIsBuiltAnew() throws IOException {
    var home = filled();
    var other = temp.resolve("other");
    try (var journal = open(other)) {
      write(journal, "somebody else", 1, 30);
    }
    LogIndex.destroy(home.resolve(WalRecovery.INDEX_FOLDER));
    JournalFixture.copy(
        other.resolve(WalRecovery.INDEX_FOLDER), home.resolve(WalRecovery.INDEX_FOLDER));

    assertThat(warningsOfStart(home)).singleElement().asString().contains("another log");
    assertFilled(home);
    try (var journal = open(home)) {
      assertThat(get(journal.highest("somebody else"))).isZero();
    }
  }

  @Test
  void anIndexOlderThanTheLogCatchesUpWithoutAWord() throws IOException {
    var home = temp.resolve("home");
    var targetCount = new ArrayList<Path>();
    for (int stage = 0; stage < 4; stage++) {
      try (var journal = open(home)) {
        for (int n = 1; n <= 12; n++) {
          get(JournalFixture.writeLarge(journal, "a", stage * 12L + n, 3000));
        }
        write(journal, "b" + stage, 1, 5);
        get(journal.deleteTo("a", stage + 1));
      }
      var old = temp.resolve("old-" + stage);
      JournalFixture.copy(home, old);
      targetCount.add(old);
    }
    for (Path old : targetCount) {
      var folder = crashed("from-" + old.getFileName(), old, home);

      assertThat(warningsOfStart(folder)).isEmpty();

      try (var journal = open(folder)) {
        assertThat(numbers(journal, "a")).isEqualTo(LongStream.rangeClosed(5, 48).boxed().toList());
        for (int stage = 0; stage < 4; stage++) {
          assertThat(texts(journal, "b" + stage)).hasSize(5);
        }
      }
    }
  }

  @Test
  void anIndexThatEndsInADroppedSegmentIsBuiltAnew() throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      write(journal, "a", 1, 5);
    }
    var old = temp.resolve("old");
    JournalFixture.copy(home, old);
    try (var journal = open(home)) {
      for (int n = 6; n <= 60; n++) {
        get(JournalFixture.writeLarge(journal, "a", n, 3000));
      }
      get(journal.deleteTo("a", 50));
      JournalFixture.letReclaim(journal);
    }
    assertThat(Files.exists(home.resolve("0000000001.log"))).isFalse();
    var folder = crashed("crashed", old, home);

    assertThat(warningsOfStart(folder)).singleElement().asString().contains("rebuilt");
    try (var journal = open(folder)) {
      assertThat(numbers(journal, "a")).isEqualTo(LongStream.rangeClosed(51, 60).boxed().toList());
    }
  }

  /** LevelDB is not synced, so it may lose one batch and keep a later one. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1 << 20})
  void whatTheIndexLostBehindItsDurablePointIsFoundAgain(long historyBytes) throws IOException {
    var home = temp.resolve("home");
    var picture = temp.resolve("picture");
    try (var journal = open(JournalFixture.settings(home, historyBytes))) {
      write(journal, "a", 1, 6);
      write(journal, "b", 1, 6);
      get(journal.deleteTo("b", 3));
      write(journal, "c", 1, 6);
      JournalFixture.copy(home, picture);
    }
    int keys = 0;
    try (var db = LevelDb.open(picture.resolve(WalRecovery.INDEX_FOLDER), false);
        var iterator = db.iterator()) {
      iterator.seekToFirst();
      while (iterator.hasNext()) {
        var key = iterator.next().getKey();
        boolean kept = key[0] == 'p' || key[0] == 'd' || ++keys % 2 == 0;
        if (!kept) {
          db.delete(key);
        }
      }
    }
    assertThat(keys).isGreaterThan(15);

    var settings = JournalFixture.settings(picture, historyBytes);
    assertThat(JournalFixture.warnings(() -> open(settings).close())).isEmpty();
    try (var journal = open(settings)) {
      assertThat(numbers(journal, "a")).isEqualTo(upTo(6));
      assertThat(numbers(journal, "b")).containsExactly(4L, 5L, 6L);
      assertThat(assertKept(journal, "b")).isEqualTo(historyBytes == 0 ? 4 : 1);
      assertThat(numbers(journal, "c")).isEqualTo(upTo(6));
      assertThat(get(journal.highest("b"))).isEqualTo(6);
    }
  }

  @Test
  void aSegmentWithLiveEventsThatIsGoneFailsTheReplay() throws IOException {
    var home = temp.resolve("home");
    try (var journal = open(home)) {
      for (int n = 1; n <= 40; n++) {
        get(JournalFixture.writeLarge(journal, "a", n, 4000));
      }
    }
    Files.delete(JournalFixture.segments(home).getFirst());

    assertThatExceptionOfType(StorageException.class)
        .isThrownBy(() -> replay(home))
        .withMessageContainingAll("0000000001.log", "missing");
  }

  private Path filled() throws IOException {
    var home = temp.resolve("filled");
    try (var journal = open(home)) {
      for (int n = 1; n <= 40; n++) {
        get(JournalFixture.writeLarge(journal, "a", n, 4000));
        write(journal, "b", n, n);
      }
      get(journal.deleteTo("b", 30));
      write(journal, "gone", 1, 7);
      get(journal.deleteTo("gone", 7));
    }
    return home;
  }

  private static void assertFilled(Path home) {
    try (var journal = open(home)) {
      assertThat(numbers(journal, "a")).isEqualTo(upTo(40));
      assertThat(numbers(journal, "b")).isEqualTo(LongStream.rangeClosed(31, 40).boxed().toList());
      assertThat(numbers(journal, "gone")).isEmpty();
      assertThat(get(journal.highest("gone"))).isEqualTo(7);
    }
  }
}
