package io.sampo.storage.journal;

import static io.sampo.storage.journal.JournalFixture.get;
import static io.sampo.storage.journal.JournalFixture.numbers;
import static io.sampo.storage.journal.JournalFixture.write;
import static io.sampo.storage.journal.JournalFixture.writePadded;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.LevelDb;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that damage costs only the events that it hits, and that each loss names its file. */
@Timeout(120)
class WalDamageTest {
  private static final int EVENTS = 20;
  private static final int SECTOR_BYTES = 512;

  /** Two ids that differ in one bit. */
  private static final List<String> BUSY = List.of("shard/0", "shard/1");

  private static final String IDLE = "idle";

  enum Fault {
    BIT,
    SECTOR,
    SHORTENED,
    MISSING,
    UNREADABLE
  }

  /** What a replay returns: the numbers of the intact events, and the files of the lost ones. */
  private record Replay(List<Long> intact, Set<Path> damaged) implements ReplayEventSink {
    @Override
    public void event(long number, EventSerializationMetadata meta, ByteBuffer body) {
      assertThat(ISO_8859_1.decode(body).toString()).contains("#" + number);
      intact.add(number);
    }

    @Override
    public void lost(long number, StorageFailure.Corrupt damage) {
      damaged.add(damage.file());
    }
  }

  @TempDir Path temp;
  private Path home;
  private final AtomicLong nanos = new AtomicLong();
  private final List<StorageFailure.Corrupt> reported = new CopyOnWriteArrayList<>();
  private @Nullable LogPosition unreadable;
  private long historyBytes;

  @BeforeEach
  void chooseHome() {
    home = temp.resolve("home");
  }

  private Journal open() {
    var files = new FaultyFiles(home);
    files.unreadable = unreadable;
    var owner =
        new WalOwner() {
          @Override
          public Set<String> persistenceIds() {
            return Set.of(IDLE, BUSY.get(0), BUSY.get(1));
          }

          @Override
          public void onDamage(StorageFailure.Corrupt damage) {
            reported.add(damage);
          }
        };
    return Journal.open(
        files,
        JournalFixture.settings(home, historyBytes),
        new JournalStats(),
        nanos::get,
        JournalFixture.NO_HOLDS,
        owner);
  }

  /** Fills two segments. */
  private static void fill(Journal journal) {
    write(journal, IDLE, 1, 3);
    get(journal.deleteTo(IDLE, 3));
    for (int n = 1; n <= EVENTS; n++) {
      for (var pid : BUSY) {
        writePadded(journal, pid, n, n, 2500);
      }
    }
  }

  /** Keeps the files of a filled WAL as a kill leaves them, and as a stop does. */
  private void fillAndStop() throws IOException {
    try (var journal = open()) {
      fill(journal);
      JournalFixture.copy(home, temp.resolve("killed"));
    }
    JournalFixture.copy(home, temp.resolve("stopped"));
  }

  private void restore(String state) throws IOException {
    LogIndex.destroy(home);
    JournalFixture.copy(temp.resolve(state), home);
  }

  private Path segment(int number) {
    return home.resolve("000000000" + number + ".log");
  }

  private Path index() {
    return home.resolve(WalRecovery.INDEX_FOLDER);
  }

  private void damage(Fault fault, int segment, long at) throws IOException {
    if (fault == Fault.UNREADABLE) {
      unreadable = new LogPosition(segment, (int) at);
    } else {
      damage(fault, segment(segment), at);
    }
  }

  private static void damage(Fault fault, Path path, long at) throws IOException {
    try (var file = new RandomAccessFile(path.toFile(), "rw")) {
      switch (fault) {
        case BIT -> {
          file.seek(at);
          int old = file.read();
          file.seek(at);
          file.write(old ^ 1);
        }
        case SECTOR -> {
          file.seek(at - at % SECTOR_BYTES);
          file.write(new byte[(int) Math.min(SECTOR_BYTES, file.length() - file.getFilePointer())]);
        }
        case SHORTENED -> file.setLength(at);
        case MISSING -> Files.delete(path);
        case UNREADABLE -> throw new IllegalArgumentException("a read error changes no file");
      }
    }
  }

  /** Returns the offset of an event's record. */
  private int offsetOf(int segment, String pid, long number) throws IOException {
    var text = Files.readString(segment(segment), ISO_8859_1);
    int body = text.indexOf(TestEvent.text(pid, number) + " ");
    assertThat(body).isPositive();
    return text.lastIndexOf(pid, body - 1) - LogRecord.HEADER_BYTES;
  }

  private static Replay replay(Journal journal, String pid) throws Exception {
    var replay = new Replay(new ArrayList<>(), new HashSet<>());
    journal.replay(pid, 1, Long.MAX_VALUE, Long.MAX_VALUE, replay);
    return replay;
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  /**
   * Asserts that exactly the replicas that lack events name the file, and returns how many lack.
   */
  private int assertLossesAreNamed(Journal journal, int segment, String when) throws Exception {
    int lost = 0;
    for (var pid : BUSY) {
      var replay = replay(journal, pid);
      lost += EVENTS - replay.intact.size();
      assertThat(journal.lastLogged(pid)).as(when).isEqualTo(EVENTS);
      assertThat(replay.damaged)
          .as(when)
          .isEqualTo(replay.intact.equals(range(1, EVENTS)) ? Set.of() : Set.of(segment(segment)));
    }
    assertThat(numbers(journal, IDLE)).as(when).isEmpty();
    assertThat(journal.lastLogged(IDLE)).as(when).isEqualTo(3);
    return lost;
  }

  @ParameterizedTest
  @EnumSource
  void aLossIsNamedAndSurvivesRestartsAndTheLossOfTheIndex(Fault fault) throws Exception {
    fillAndStop();
    // Without a boot id, a kill looks like a power cut.
    for (var state :
        LogIndex.BOOT_ID.isEmpty() ? List.of("stopped") : List.of("stopped", "killed")) {
      for (int segment = 1; segment <= 2; segment++) {
        for (int half = 0; half <= 2; half++) {
          restore(state);
          damage(fault, segment, (Files.size(segment(segment)) - 1) * half / 2);
          var when = "%s, segment %d at %d/2".formatted(state, segment, half);
          for (int start = 1; start <= 2; start++) {
            try (var journal = open()) {
              int lost = assertLossesAreNamed(journal, segment, when);
              if (fault == Fault.BIT || fault == Fault.UNREADABLE) {
                assertThat(lost).as(when).isEqualTo(half == 0 ? 0 : 1);
              }
              write(journal, "new", start, start);
            }
          }
          LogIndex.destroy(index());
          try (var journal = open()) {
            assertThat(numbers(journal, "new")).as(when).containsExactly(1L, 2L);
            assertThat(numbers(journal, IDLE)).as(when).isEmpty();
            assertThat(BUSY).as(when).allMatch(pid -> journal.lastLogged(pid) == EVENTS);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void damageInAnyFieldOfTheLastRecordLosesOnlyThatRecord(String state) throws Exception {
    fillAndStop();
    int last = offsetOf(2, BUSY.get(1), EVENTS);
    for (int field = 0; field <= LogRecord.HEADER_BYTES; field += Integer.BYTES) {
      restore(state);
      damage(Fault.BIT, 2, last + field);
      try (var journal = open()) {
        assertThat(assertLossesAreNamed(journal, 2, "byte " + field)).isOne();
      }
    }
  }

  @Test
  void withoutAnIndexNoDamagedByteLosesAReplicasLastEventSilently() throws Exception {
    fillAndStop();
    int record = offsetOf(2, BUSY.get(0), EVENTS);
    for (int at = 0; at < LogRecord.HEADER_BYTES + 10; at += 2) {
      restore("stopped");
      LogIndex.destroy(index());
      damage(Fault.BIT, 2, record + at);
      try (var journal = open()) {
        assertThat(replay(journal, BUSY.get(0)))
            .as("byte %d", at)
            .isEqualTo(new Replay(range(1, EVENTS - 1), Set.of(segment(2))));
        assertThat(numbers(journal, BUSY.get(1))).as("byte %d", at).isEqualTo(range(1, EVENTS));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withoutAnIndexAnIdleReplicaIsSuspectedOnlyIfTheHoleIsAnonymous(boolean isAnonymous)
      throws Exception {
    fillAndStop();
    LogIndex.destroy(index());
    damage(
        Fault.SECTOR, 1, offsetOf(1, BUSY.get(0), 5) + (isAnonymous ? LogRecord.AT_OFFSET : 1000));

    try (var journal = open()) {
      var replay = replay(journal, BUSY.get(0));
      assertThat(replay.intact).hasSize(EVENTS - 1).doesNotContain(5L);
      assertThat(replay.damaged).containsExactly(segment(1));
      assertThat(replay(journal, IDLE).damaged).hasSize(isAnonymous ? 1 : 0);
      get(journal.deleteTo(IDLE, Long.MAX_VALUE));
    }
    LogIndex.destroy(index());
    try (var journal = open()) {
      assertThat(numbers(journal, IDLE)).isEmpty();
    }
  }

  @Test
  void aSegmentThatIsMissingAfterAPowerCutMayHaveHeldAnyReplicasEvents() throws Exception {
    open().close();
    try (var db = LevelDb.open(index(), false)) {
      db.put(new byte[] {'w'}, "an earlier boot".getBytes(ISO_8859_1));
    }
    damage(Fault.MISSING, 1, 0);

    try (var journal = open()) {
      assertThat(replay(journal, IDLE).damaged).containsExactly(segment(1));
    }
  }

  /** An event whose body holds an intact deletion of another id's events, at its true position. */
  private record Forgery(String persistenceId, long sequenceNumber, int bodyOffset)
      implements WalSerializableEvent {
    @Override
    public EventSerializationMetadata meta() {
      return new EventSerializationMetadata(0, "", "", "", 0);
    }

    @Override
    public void writeBody(ByteBuffer out) {
      var place = new RecordWriter.RecordDestination(1, bodyOffset, bodyOffset);
      RecordWriter.deletion(out.order(ByteOrder.LITTLE_ENDIAN), place, IDLE, 3, 3, 4);
      out.putLong(-1);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BIT", "SHORTENED"})
  void aRecordInsideAPayloadIsNotTakenForOne(Fault fault) throws Exception {
    try (var journal = open()) {
      write(journal, IDLE, 1, 3);
      int body = (int) Files.size(segment(1)) + LogRecord.HEADER_BYTES + 1;
      get(journal.append(List.of(List.of(new Forgery("f", 1, body)))));
    }
    LogIndex.destroy(index());
    damage(fault, 1, Files.size(segment(1)) - 1);

    try (var journal = open()) {
      assertThat(numbers(journal, IDLE)).isEqualTo(range(1, 3));
      assertThat(reported).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = "UNREADABLE", mode = EnumSource.Mode.EXCLUDE)
  void theScrubFindsDamageWhileTheWalRuns(Fault fault) throws Exception {
    try (var journal = open()) {
      fill(journal);
      journal.scrub(ScrubCursor.unpaced());
      assertThat(reported).isEmpty();
      damage(fault, 1, 30_000);
      damage(fault, 2, 30_000);

      journal.scrub(ScrubCursor.unpaced());

      assertThat(reported)
          .extracting(StorageFailure.Corrupt::file)
          .containsExactly(segment(1), segment(2));
      write(journal, "new", 1, 2);
      BUSY.forEach(pid -> get(journal.deleteTo(pid, EVENTS)));
      JournalFixture.letReclaim(journal);
      assertThat(JournalFixture.segments(home)).containsExactly(segment(3));
      assertThat(numbers(journal, "new")).containsExactly(1L, 2L);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SHORTENED", "MISSING"})
  void writesLeaveAnActiveSegmentThatHasLostItsEnd(Fault fault) throws Exception {
    try (var journal = open()) {
      fill(journal);
      damage(fault, 2, 1000);
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));

      write(journal, "new", 1, 2);

      assertThat(reported).hasSize(1);
      assertThat(numbers(journal, "new")).containsExactly(1L, 2L);
    }
  }

  @Test
  void historyEndsAtADamagedEventAndStartsAgainAfterIt() throws Exception {
    historyBytes = 1 << 20;
    try (var journal = open()) {
      fill(journal);
      BUSY.forEach(pid -> get(journal.deleteTo(pid, EVENTS)));
      damage(Fault.BIT, 1, offsetOf(1, BUSY.get(0), 5) + 500);
      var delivered = new ArrayList<Long>();

      var end = JournalFixture.history(journal, BUSY.get(0), 1, EVENTS, delivered);

      assertThat(delivered).isEqualTo(range(1, 4));
      assertThat(end).isEqualTo(new WalHistoryReadResult.NotRetained(6));
      assertThat(JournalFixture.assertKept(journal, BUSY.get(0))).isEqualTo(6);
      assertThat(JournalFixture.assertKept(journal, BUSY.get(1))).isOne();
      assertThat(reported).extracting(StorageFailure.Corrupt::file).containsExactly(segment(1));
    }
  }

  @Test
  void compactionMovesTheIntactEventsAndKeepsTheLoss() throws Exception {
    try (var journal = open()) {
      writePadded(journal, "a", 1, 3, 100);
      damage(Fault.BIT, 1, offsetOf(1, "a", 2) + 100);
      writePadded(journal, "b", 1, 60, 4000);
      get(journal.deleteTo("b", 60));
      JournalFixture.letReclaim(journal);
      assertThat(reported).hasSize(1);
      assertThat(replay(journal, "a")).isEqualTo(new Replay(List.of(1L, 3L), Set.of(segment(1))));

      get(journal.deleteTo("a", 2));
      JournalFixture.letReclaim(journal);

      assertThat(segment(1)).doesNotExist();
      assertThat(numbers(journal, "a")).containsExactly(3L);
    }
  }

  @ParameterizedTest
  @EnumSource(names = "UNREADABLE", mode = EnumSource.Mode.EXCLUDE)
  void damageToTheIndexCostsNothing(Fault fault) throws Exception {
    historyBytes = 1 << 20;
    try (var journal = open()) {
      write(journal, "in a table", 1, 5);
    }
    try (var journal = open()) {
      fill(journal);
      write(journal, "several blocks of LevelDB's log", 1, 400);
    }
    JournalFixture.copy(home, temp.resolve("stopped"));
    for (var name : LocalDisk.INSTANCE.list(index())) {
      for (int percent : List.of(0, 5, 50, 99)) {
        restore("stopped");
        var file = index().resolve(name);
        damage(fault, file, Files.size(file) * percent / 100);
        try (var journal = open()) {
          assertThat(assertLossesAreNamed(journal, 1, name + " at " + percent)).isZero();
          assertThat(numbers(journal, "in a table")).hasSize(5);
          assertThat(numbers(journal, "several blocks of LevelDB's log")).hasSize(400);
          assertThat(JournalFixture.assertKept(journal, IDLE)).isOne();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIndexThatBreaksWhileTheWalRunsFailsNoRequest(boolean writesFirst) throws Exception {
    try (var journal = open()) {
      write(journal, "a", 1, 600);
    }
    try (var journal = open()) {
      for (var name : LocalDisk.INSTANCE.list(index())) {
        if (name.endsWith(".ldb")) {
          damage(Fault.BIT, index().resolve(name), 6000);
        }
      }

      var warnings =
          JournalFixture.warnings(() -> {
            if (writesFirst) {
              get(journal.deleteTo("a", 500));
            }
            assertThat(numbers(journal, "a")).isEqualTo(range(writesFirst ? 501 : 1, 600));
            write(journal, "a", 601, 601);
          });

      assertThat(warnings).singleElement().asString().contains("rebuilt");
    }
  }

  private Path persian(int segment) {
    return PortableFileNames.resolve(
        home, String.format(Locale.forLanguageTag("fa-IR"), "%010d.log", segment));
  }

  /** The parameter is the number of renames before a kill, or -1 for no kill. */
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1, 2})
  void segmentsWithPersianDigitsAreTakenOver(int renamed) throws Exception {
    fillAndStop();
    for (int segment = Math.max(renamed, 0) + 1; segment <= 2; segment++) {
      Files.move(segment(segment), persian(segment));
    }
    if (renamed >= 0) {
      Files.createFile(home.resolve(LocalizedNameMigration.MARKER));
    }

    try (var journal = open()) {
      assertThat(assertLossesAreNamed(journal, 1, "renamed")).isZero();
    }
    assertThat(persian(2)).doesNotExist();
    assertThat(home.resolve(LocalizedNameMigration.MARKER)).doesNotExist();
  }

  @Test
  void segmentsWithPersianDigitsAreNotMixedIntoALaterLog() throws Exception {
    fillAndStop();
    Files.copy(segment(1), persian(3));

    assertThat(JournalFixture.warnings(() -> open().close()))
        .singleElement()
        .asString()
        .contains("another locale");
    assertThat(persian(3)).exists();
  }
}
