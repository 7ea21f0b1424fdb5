package io.sampo.storage.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LevelDbStoreTest {
  private static final long RESERVE = 1 << 20;

  @TempDir Path temp;
  private final AtomicLong usable = new AtomicLong(1L << 40);

  private LevelDbStore open(boolean nativeWorks) {
    return LevelDbStore.open(temp.resolve("store"), nativeWorks, usable::get, RESERVE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keepsWhatWasWrittenOverAReopening(boolean nativeWorks) {
    try (var store = open(nativeWorks)) {
      store.write(
          new KeyValueBatch().put(bytes("a"), bytes("1")).put(bytes("b"), bytes("2")), true);
      store.write(new KeyValueBatch().delete(bytes("a")).put(bytes("c"), bytes("3")), false);
    }

    try (var store = open(nativeWorks)) {
      assertThat(store.get(bytes("a"))).isNull();
      assertThat(store.get(bytes("b"))).isEqualTo(bytes("2"));
      assertThat(store.get(bytes("c"))).isEqualTo(bytes("3"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteFailsBeforeItReachesTheLibraryIfFilesCannotBeOpenedForWriting(boolean nativeWorks)
      throws IOException {
    try (var store = open(nativeWorks)) {
      // Permissions do not stop root, but no user can open a directory for writing.
      var current =
          temp.resolve("store").resolve(nativeWorks ? "native" : "java").resolve("CURRENT");
      Files.delete(current);
      Files.createDirectory(current);

      assertThatThrownBy(() -> store.write(new KeyValueBatch().put(bytes("a"), bytes("1")), true))
          .isInstanceOf(StorageException.class);
      assertThat(store.get(bytes("a"))).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ofOneKeyTheLastChangeWins(boolean nativeWorks) {
    try (var store = open(nativeWorks)) {
      store.write(
          new KeyValueBatch()
              .put(bytes("a"), bytes("1"))
              .put(bytes("a"), bytes("2"))
              .put(bytes("b"), bytes("1"))
              .delete(bytes("b")),
          true);

      assertThat(scanned(store, "")).containsExactly("a=2");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scansOnePrefixInTheOrderOfUnsignedBytes(boolean nativeWorks) {
    try (var store = open(nativeWorks)) {
      var high = new byte[] {'p', (byte) 0x80};
      var low = new byte[] {'p', 0x7f};
      store.write(
          new KeyValueBatch()
              .put(high, bytes("high"))
              .put(low, bytes("low"))
              .put(bytes("p"), bytes("itself"))
              .put(bytes("o"), bytes("before"))
              .put(bytes("q"), bytes("after")),
          true);

      var values = new ArrayList<String>();
      store.scan(bytes("p"), (_, value) -> values.add(text(value)));

      assertThat(values).containsExactly("itself", "low", "high");
    }
  }

  /**
   * When LevelDB rotates its log file, it syncs only the new one. Until the old one is flushed to a
   * table, a power loss can truncate it.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void afterAPowerCutNoWriteIsThereWithoutThoseBeforeIt(boolean nativeWorks) throws Exception {
    var folder = temp.resolve("data");
    Files.createDirectories(folder);
    var db = LevelDb.open(folder, nativeWorks);
    var store = new LevelDbStore(folder, db, usable::get, RESERVE);
    db.suspendCompactions();
    try {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("1")), false);
      store.write(
          new KeyValueBatch().put(bytes("b"), bytes("1")).put(bytes("a"), bytes("2")), false);
      db.put(bytes("more than one log file takes"), new byte[LevelDb.WRITE_BUFFER_BYTES]);
      store.write(new KeyValueBatch().put(bytes("c"), bytes("1")), true);
      PowerCut.copy(folder, temp.resolve("cut"), Map.of());
    } finally {
      db.resumeCompactions();
      store.close();
    }

    var cut = LevelDb.open(temp.resolve("cut"), nativeWorks);
    try (var rest = new LevelDbStore(temp.resolve("cut"), cut, usable::get, RESERVE)) {
      assertThat(scanned(rest, "")).containsExactly("a=2", "b=1", "c=1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDamagedBlockIsAFailureThatNamesTheFolder(boolean nativeWorks) throws IOException {
    try (var store = open(nativeWorks)) {
      var many = new KeyValueBatch();
      for (int i = 0; i < 100; i++) {
        many.put(bytes("key %03d".formatted(i)), new byte[1000]);
      }
      store.write(many, true);
    }
    open(nativeWorks).close(); // flushes the log into an SST file
    var folder = temp.resolve("store").resolve(nativeWorks ? "native" : "java");
    try (var files = Files.list(folder)) {
      var table =
          files.filter(it -> it.toString().matches(".*\\.(sst|ldb)")).findAny().orElseThrow();
      var content = Files.readAllBytes(table);
      content[content.length / 2] ^= 1;
      Files.write(table, content);
    }

    try (var store = open(nativeWorks)) {
      assertThatThrownBy(() -> scanned(store, "key"))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining(folder.toString());
    }
  }

  @Test
  void aFolderStaysWithTheLibraryItBeganWith() {
    try (var store = open(false)) {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("1")), true);
    }

    try (var store = open(true)) {
      assertThat(store.get(bytes("a"))).isEqualTo(bytes("1"));
    }
  }

  @Test
  void aNativeStoreOfAKilledProcessMovesToAMachineWithoutTheLibraryAndBack() throws IOException {
    try (var store = open(true)) {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("in a table")), true);
    }
    var moved = temp.resolve("moved");
    var files = Files.createDirectories(moved.resolve("native"));
    try (var store = open(true);
        var open = Files.list(temp.resolve("store/native"))) {
      store.write(new KeyValueBatch().put(bytes("b"), bytes("in the log")), true);
      store.write(new KeyValueBatch().put(bytes("torn"), new byte[100_000]), true);
      for (var file : open.toList()) {
        var content = Files.readAllBytes(file);
        if (file.toString().endsWith(".log")) {
          Arrays.fill(content, 50_000, content.length, (byte) 0);
        }
        Files.write(files.resolve(file.getFileName()), content);
      }
    }
    Files.writeString(
        Files.createDirectories(moved.resolve("java.new")).resolve("CURRENT"), "interrupted");

    try (var store = LevelDbStore.open(moved, false, usable::get, RESERVE)) {
      store.write(new KeyValueBatch().put(bytes("c"), bytes("on ARM")), true);
    }

    try (var store = LevelDbStore.open(moved, true, usable::get, RESERVE)) {
      assertThat(scanned(store, "")).containsExactly("a=in a table", "b=in the log", "c=on ARM");
    }
    assertThat(moved.toFile().list()).containsExactly("java");
  }

  /** The first values fill tables, and the last one is only in the log. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNearlyFullDiskIsNotWrittenByTheNativeLibrary(boolean isOpen) {
    var large = new byte[LevelDb.WRITE_BUFFER_BYTES];
    var store = open(true);
    for (var key : List.of("a", "b", "c")) {
      store.write(new KeyValueBatch().put(bytes(key), large), true);
    }
    store.write(new KeyValueBatch().put(bytes("k1"), bytes("1")), false);
    assertThat(temp.resolve("store/native")).exists();

    usable.set(LevelDbStore.NATIVE_RESERVE_FACTOR * RESERVE - 1);
    if (!isOpen) {
      store.close();
      store = open(true);
    }
    store.write(new KeyValueBatch().put(bytes("k2"), bytes("2")), true);

    assertThat(temp.resolve("store/native")).doesNotExist();
    assertThat(scanned(store, "k")).containsExactly("k1=1", "k2=2");
    store.close();
    usable.set(1L << 40);
    try (var reopened = open(true)) {
      assertThat(scanned(reopened, "k")).containsExactly("k1=1", "k2=2");
      assertThat(reopened.get(bytes("a"))).isEqualTo(large);
    }
  }

  @Test
  void opensInAFolderWhosePathTheNativeLibraryCannotEncode() {
    try (var store = LevelDbStore.open(temp.resolve("\uD83D\uDCDA"))) {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("1")), true);

      assertThat(scanned(store, "")).containsExactly("a=1");
    }
  }

  @Test
  void aWriteThatWouldTouchTheReserveFailsAndSoDoAllLaterOnes() {
    try (var store = open(true)) {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("1")), true);
      usable.set(RESERVE);
      assertThatThrownBy(() -> store.write(new KeyValueBatch().put(bytes("b"), bytes("2")), true))
          .isInstanceOfSatisfying(
              StorageException.class,
              e -> assertThat(e.failure()).isInstanceOf(StorageFailure.DiskFull.class));

      usable.set(1L << 40);

      assertThatThrownBy(() -> store.write(new KeyValueBatch().put(bytes("c"), bytes("3")), true))
          .isInstanceOfSatisfying(
              StorageException.class,
              e -> assertThat(e.failure()).isInstanceOf(StorageFailure.DiskFull.class));
      assertThat(scanned(store, "")).containsExactly("a=1");
    }
    try (var store = open(true)) {
      store.write(new KeyValueBatch().put(bytes("c"), bytes("3")), true);
      assertThat(scanned(store, "")).containsExactly("a=1", "c=3");
    }
  }

  @Test
  void opensBelowTheReserveButNotOnAFullDisk() {
    usable.set(RESERVE / 2);
    open(true).close();

    usable.set(RESERVE / 8);

    assertThatThrownBy(() -> open(true))
        .isInstanceOfSatisfying(
            StorageException.class,
            e -> assertThat(e.failure()).isInstanceOf(StorageFailure.DiskFull.class));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStoreThatHasLostItsCurrentFileIsNotTakenForANewOne(boolean withNative) throws IOException {
    try (var store = open(withNative)) {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("1")), true);
    }
    open(withNative).close(); // moves the entry from the log into a table
    var data = temp.resolve("store").resolve(withNative ? "native" : "java");
    var current = Files.move(data.resolve("CURRENT"), temp.resolve("CURRENT"));

    assertThatThrownBy(() -> open(withNative)).hasMessageContaining("CURRENT is missing");

    Files.move(current, data.resolve("CURRENT"));
    try (var store = open(withNative)) {
      assertThat(scanned(store, "")).containsExactly("a=1");
    }
  }

  @Test
  void callsAfterCloseFail() {
    var store = LevelDbStore.open(temp.resolve("store"));
    store.close();
    store.close();

    assertThatThrownBy(() -> store.get(bytes("a"))).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> store.write(new KeyValueBatch(), false))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void oneFolderIsOpenOnce() {
    try (var _ = open(true)) {
      assertThatThrownBy(() -> open(true)).isInstanceOf(StorageException.class);
    }
  }

  private static List<String> scanned(KeyValueStore store, String prefix) {
    var found = new ArrayList<String>();
    store.scan(bytes(prefix), (key, value) -> found.add(text(key) + "=" + text(value)));
    return found;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
