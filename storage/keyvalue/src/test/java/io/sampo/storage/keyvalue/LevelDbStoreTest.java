package io.sampo.storage.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class LevelDbStoreTest {
  private static final long RESERVE = 1 << 20;

  @TempDir Path temp;
  private final AtomicLong usable = new AtomicLong(1L << 40);

  private LevelDbStore open(boolean nativeWorks) {
    return open(temp.resolve("store"), nativeWorks);
  }

  private LevelDbStore open(Path folder, boolean nativeWorks) {
    LocalDisk.INSTANCE.createFolder(folder);
    return LevelDbStore.open(
        new StoreRecovery(
            new StoreFolder(LocalDisk.INSTANCE, folder),
            new StoreSpace(folder, _ -> usable.get(), RESERVE),
            nativeWorks && LevelDb.nativeWorks(),
            damage -> fail(damage.describe())));
  }

  @ParameterizedTest
  @MethodSource(TestStores.LIBRARIES)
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
  @MethodSource(TestStores.LIBRARIES)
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
  @MethodSource(TestStores.LIBRARIES)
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

  @ParameterizedTest
  @MethodSource(TestStores.LIBRARIES)
  void aSmallWriteReadsAtMostOnceHoweverLongTheLogIs(boolean nativeWorks) {
    var reads = new AtomicLong();
    var disk = TestStores.watchedDisk((call, _) -> reads.addAndGet(call.equals("read") ? 1 : 0));
    try (var store = new TestStores().open(disk, temp.resolve("store"), nativeWorks)) {
      store.write(new KeyValueBatch().put(bytes("large"), new byte[1 << 20]), true);
      reads.set(0);

      store.write(new KeyValueBatch().put(bytes("small"), bytes("1")), true);

      assertThat(reads).hasValueLessThanOrEqualTo(1);
    }
  }

  @ParameterizedTest
  @MethodSource(TestStores.LIBRARIES)
  void noBatchTakesMoreOfTheLogThanIsProbedAndReserved(boolean nativeWorks) {
    var random = new Random(1);
    var files = new StoreFolder(LocalDisk.INSTANCE, temp.resolve("store"));
    try (var store = open(nativeWorks)) {
      long endBytes = 0;
      for (int i = 0; i < 40; i++) {
        var batch = new KeyValueBatch();
        for (int left = random.nextInt(4); left > 0; left--) {
          batch.put(bytes("key " + left), new byte[random.nextInt(1 << random.nextInt(19))]);
        }
        long limitBytes = endBytes + Database.maxLogBytes(batch.list());

        store.write(batch, true);

        endBytes = new StoreCopy(files.database()).end().offsetBytes();
        assertThat(endBytes).isLessThanOrEqualTo(limitBytes);
      }
    }
  }

  @ParameterizedTest
  @MethodSource(TestStores.LIBRARIES)
  void manyWritesKeepTheFilesSmall(boolean nativeWorks) throws IOException {
    var random = new Random(1);
    var model = new TreeMap<String, byte[]>();
    try (var store = open(nativeWorks)) {
      for (int i = 0; i < 400; i++) {
        var value = new byte[random.nextInt(100_000)];
        random.nextBytes(value);
        var deleted = "key " + random.nextInt(20);
        var key = "key " + random.nextInt(20);
        store.write(new KeyValueBatch().delete(bytes(deleted)).put(bytes(key), value), true);
        model.remove(deleted);
        model.put(key, value);
      }
    }
    assertThat(Files.size(temp.resolve("store/mirror"))).isLessThan(3 * LevelDbStore.REOPEN_BYTES);
    try (var store = open(nativeWorks)) {
      assertThat(scanned(store, "")).hasSize(model.size());
      model.forEach((key, value) -> assertThat(store.get(bytes(key))).isEqualTo(value));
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
  void aStoreOfAKilledProcessMovesToAMachineWithoutTheNativeLibraryAndBack() {
    try (var store = open(true)) {
      store.write(new KeyValueBatch().put(bytes("a"), bytes("in a table")), true);
    }
    var moved = temp.resolve("moved");
    try (var store = open(true)) {
      store.write(new KeyValueBatch().put(bytes("b"), bytes("in the log")), true);
      TestStores.copy(temp.resolve("store"), moved);
    }

    try (var store = open(moved, false)) {
      store.write(new KeyValueBatch().put(bytes("c"), bytes("on ARM")), true);
    }

    try (var store = open(moved, true)) {
      assertThat(scanned(store, "")).containsExactly("a=in a table", "b=in the log", "c=on ARM");
    }
    assertThat(moved.toFile().list()).contains("java").doesNotContain("native");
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
    assertThat(Files.exists(temp.resolve("store/native"))).isEqualTo(LevelDb.nativeWorks());

    usable.set(StoreSpace.NATIVE_RESERVE_FACTOR * RESERVE - 1);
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
