package io.sampo.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.keyvalue.LevelDb;
import io.sampo.storage.keyvalue.PowerCut;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.iq80.leveldb.DBException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogIndexTest {
  /** Data size after which LevelDB starts a new log file. */
  private static final int MORE_THAN_ONE_FILE = 1 << 20;

  @TempDir Path temp;

  /** The content of each file at its last fsync. */
  private final Map<String, byte[]> forced = new HashMap<>();

  @Test
  void afterAPowerCutItHoldsAllUpToWhereItSaysThatItIsDurable() throws Exception {
    var folder = temp.resolve(WalRecovery.INDEX_FOLDER);
    Files.createDirectories(folder);
    var db = LevelDb.open(folder, false);
    var index = LogIndex.open(folder, db, () -> force(folder));
    db.suspendCompactions();
    try {
      index.apply(List.of(put(1)), upTo(100), false);
      db.put(new byte[] {'x'}, new byte[MORE_THAN_ONE_FILE]);
      index.apply(List.of(put(2)), upTo(200), true);
      PowerCut.copy(folder, temp.resolve("cut"), forced);
    } finally {
      db.resumeCompactions();
      index.close();
    }

    try (var rest = LogIndex.open(temp.resolve("cut"))) {
      assertThat(rest.durable()).contains(new LogPosition(1, 200));
      assertThat(rest.entries("a", 1, 2, 9))
          .extracting(LogIndex.Entry::sequenceNumber)
          .containsExactly(1L, 2L);
    }
  }

  @Test
  void aFullDiskUnderTheIndexIsReportedAsSuch() throws Exception {
    Runnable force =
        () -> {
          throw new DBException(new IOException("No space left on device"));
        };
    try (var index = LogIndex.open(temp, LevelDb.open(temp, false), force)) {
      assertThatThrownBy(() -> index.apply(List.of(put(1)), upTo(100), true))
          .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDiskFull()).isTrue());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"LOCK", "CURRENT"})
  void anIndexThatCannotBeAccessedIsNotRebuilt(String name) throws Exception {
    try (var journal = JournalFixture.open(temp)) {
      JournalFixture.write(journal, "a", 1, 5);
    }
    var file = temp.resolve(WalRecovery.INDEX_FOLDER, name);
    var content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    Files.deleteIfExists(file);
    Files.createSymbolicLink(file, file.getFileName());

    assertThatThrownBy(() -> JournalFixture.open(temp).close())
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDamage()).isFalse());

    Files.deleteIfExists(file);
    Files.write(file, content);
    assertThat(JournalFixture.warnings(() -> JournalFixture.open(temp).close())).isEmpty();
  }

  private static WalIndexUpdate put(long number) {
    return new WalIndexUpdate.Put("a", number, new RecordLocation(1, (int) number * 50, 50));
  }

  private static WalIndexCheckpoint upTo(int offset) {
    var end = new LogPosition(1, offset);
    return new WalIndexCheckpoint(end, offset - 50, 7, end);
  }

  private void force(Path folder) {
    LevelDb.force(folder);
    try (var files = Files.list(folder)) {
      for (var file : files.toList()) {
        forced.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
