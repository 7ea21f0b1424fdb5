package io.sampo.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.keyvalue.LevelDb;
import io.sampo.storage.keyvalue.PowerCut;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
