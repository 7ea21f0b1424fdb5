package io.sampo.storage.keyvalue;

import static io.sampo.storage.keyvalue.TestStores.LIBRARIES;
import static io.sampo.storage.keyvalue.TestStores.copy;
import static io.sampo.storage.keyvalue.TestStores.count;
import static io.sampo.storage.keyvalue.TestStores.find;
import static io.sampo.storage.keyvalue.TestStores.watchedDisk;
import static io.sampo.storage.keyvalue.TestStores.write;
import static io.sampo.storage.keyvalue.TestStores.writeAsEarlierRelease;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Damages each file of a {@link LevelDbStore} in each way. */
class StoreDamageTest {
  private static final int ENTRIES = 6;
  private static final int SECTOR = 4096;
  private static final String LOG = "\\d+\\.log";
  private static final String TABLE = "\\d+\\.(sst|ldb)";
  private static final List<String> DATABASE = List.of(LOG, TABLE, "MANIFEST-\\d+", "CURRENT");
  private static final List<String> FILES =
      Stream.concat(DATABASE.stream(), Stream.of("mirror", "witness")).toList();

  @TempDir Path temp;

  private final TestStores stores = new TestStores();

  private enum Kind {
    FLIP,
    ZERO,
    SHORTEN,
    DELETE
  }

  /** Damages a file in place, at a percentage of its written length. */
  private record Fault(Kind kind, int percent) {
    static List<Fault> all() {
      var all = new ArrayList<>(List.of(new Fault(Kind.DELETE, 0)));
      for (var kind : List.of(Kind.FLIP, Kind.ZERO, Kind.SHORTEN)) {
        List.of(0, 50, 100).forEach(percent -> all.add(new Fault(kind, percent)));
      }
      return all;
    }

    Path apply(Path file) throws IOException {
      var content = Files.readAllBytes(file);
      int last = content.length - 1;
      while (content[last] == 0) {
        last--;
      }
      int at = last * percent / 100;
      try (var open = new RandomAccessFile(file.toFile(), "rw")) {
        open.seek(kind == Kind.ZERO ? at - at % SECTOR : at);
        switch (kind) {
          case FLIP -> open.write(content[at] ^ 1);
          case ZERO -> open.write(new byte[Math.min(SECTOR, content.length - (at - at % SECTOR))]);
          case SHORTEN -> open.setLength(at);
          case DELETE -> Files.delete(file);
        }
      }
      return file;
    }
  }

  /** Returns an open store with half of its entries in a table, and half in the log. */
  private LevelDbStore fill(Path folder, boolean isNative) {
    var template = temp.resolve("template");
    if (!Files.exists(template)) {
      try (var store = stores.open(template, isNative)) {
        write(store, 0, ENTRIES / 2);
      }
    }
    var store = stores.open(copy(template, folder), isNative);
    write(store, ENTRIES / 2, ENTRIES);
    return store;
  }

  private Path closedStore(boolean isNative) {
    var folder = temp.resolve("intact");
    fill(folder, isNative).close();
    return folder;
  }

  private Path freshFolder() {
    var folder = temp.resolve("store");
    LocalDisk.INSTANCE.delete(folder);
    stores.repairs.clear();
    return folder;
  }

  private void assertRepaired(Path folder, Path file, Object fault) {
    assertThat(stores.repairs)
        .as("%s of %s", fault, file)
        .singleElement()
        .asString()
        .contains(file.getFileName().toString());
    assertIntact(folder);
  }

  private static void assertIntact(Path folder) {
    assertThat(
            new StoreSurvey(new StoreFolder(LocalDisk.INSTANCE, folder), OptionalLong.empty())
                .damage())
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void anOpeningRepairsAndNamesAnyOneFile(boolean isNative) throws IOException {
    var intact = closedStore(isNative);
    for (var name : FILES) {
      for (var fault : Fault.all()) {
        var folder = copy(intact, freshFolder());
        var file = fault.apply(find(folder, name));

        try (var store = stores.open(folder, isNative)) {
          assertThat(count(store)).isEqualTo(ENTRIES);
        }

        assertRepaired(folder, file, fault);
        assertThat(Files.exists(folder.resolve("damaged").resolve(folder.relativize(file))))
            .isEqualTo(fault.kind != Kind.DELETE);
      }
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void anOpeningRepairsAnUnreadableFile(boolean isNative) throws IOException {
    var intact = closedStore(isNative);
    for (var name : FILES) {
      var folder = copy(intact, freshFolder());
      var file = find(folder, name);
      var disk =
          watchedDisk((method, path) -> {
            if (method.startsWith("read") && path.equals(file) && stores.repairs.isEmpty()) {
              throw StorageException.of(path, new IOException("Input/output error"));
            }
          });

      try (var store = stores.open(disk, folder, isNative)) {
        assertThat(count(store)).isEqualTo(ENTRIES);
      }

      assertRepaired(folder, file, "a read error");
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void errorsThatAreNoDamageLeadToNoRepairAndNoLoss(boolean isNative) throws IOException {
    var folder = closedStore(isNative);
    var calls = new AtomicInteger();
    var failing = new AtomicInteger();
    var disk =
        watchedDisk((method, path) -> {
          boolean reads = List.of("exists", "list", "read", "readUncached").contains(method);
          if (reads && calls.incrementAndGet() == failing.get()) {
            throw StorageException.of(path, new IOException("Too many open files"));
          }
        });

    while (failing.getAndIncrement() <= calls.get()) {
      calls.set(0);
      try (var store = stores.open(disk, folder, isNative)) {
        store.scrub();
      } catch (StorageException e) {
        assertThat(e).hasMessageContaining("Too many open files");
        assertThat(folder.resolve("unfinished")).doesNotExist();
      }
      assertThat(stores.repairs).isEmpty();
    }

    try (var store = stores.open(folder, isNative)) {
      assertThat(count(store)).isEqualTo(ENTRIES);
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void anOpenStoreGoesOnWritingAndItsScrubRepairsAnyOneFile(boolean isNative) throws IOException {
    for (var name : FILES) {
      for (var kind : Kind.values()) {
        var folder = freshFolder();
        try (var store = fill(folder, isNative)) {
          var file = new Fault(kind, 50).apply(find(folder, name));

          int entries = name.equals("witness") ? ENTRIES : ENTRIES + 1; // a write would mend it
          write(store, ENTRIES, entries);
          store.scrub();

          assertThat(count(store)).isEqualTo(entries);
          assertRepaired(folder, file, kind);
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void anOpenStoreRestoresBothLogsFromMemory(boolean isNative) throws IOException {
    var folder = freshFolder();
    try (var store = fill(folder, isNative)) {
      for (var name : List.of(LOG, "mirror", "witness")) {
        new Fault(Kind.ZERO, 100).apply(find(folder, name));
      }

      store.scrub();

      assertThat(count(store)).isEqualTo(ENTRIES);
      assertThat(stores.repairs).hasSize(3);
      assertIntact(folder);
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aStoreWithTwoDamagedCopiesIsLostAndStaysAsItIs(boolean isNative) throws IOException {
    var intact = closedStore(isNative);
    for (var name : DATABASE) {
      for (var fault : Fault.all()) {
        var folder = copy(intact, freshFolder());
        var file = fault.apply(find(folder, name));
        fault.apply(folder.resolve("mirror"));

        assertLost(folder, isNative, file);
      }
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void oneCopyWithoutAWitnessIsNotTrusted(boolean isNative) throws IOException {
    var intact = closedStore(isNative);
    for (var name : List.of("mirror", "CURRENT")) {
      var folder = copy(intact, freshFolder());
      Files.delete(find(folder, name));
      Files.delete(folder.resolve("witness"));

      assertLost(folder, isNative, folder.resolve("witness"));
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aDamagedStoreOfAnEarlierReleaseIsNotMigrated(boolean isNative) throws IOException {
    var intact = temp.resolve("intact");
    writeAsEarlierRelease(intact, isNative, 0, ENTRIES / 2);
    writeAsEarlierRelease(intact, isNative, ENTRIES / 2, ENTRIES);
    for (var name : DATABASE) {
      for (var fault : Fault.all()) {
        boolean looksTorn = fault.kind == Kind.SHORTEN || (!isNative && fault.percent == 100);
        if (!(name.equals(LOG) && looksTorn)) {
          var folder = copy(intact, freshFolder());
          assertLost(folder, isNative, fault.apply(find(folder, name)));
        }
      }
    }
  }

  private void assertLost(Path folder, boolean isNative, Path culprit) throws IOException {
    var before = contents(folder);
    assertThatThrownBy(() -> stores.open(folder, isNative), "%s", culprit)
        .isInstanceOf(LostStoreException.class)
        .hasMessageContaining(culprit.getFileName().toString());
    assertThat(contents(folder)).isEqualTo(before);
  }

  private static Map<Path, ByteBuffer> contents(Path folder) throws IOException {
    try (var files = Files.walk(folder)) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.endsWith("LOCK"))
          .collect(
              Collectors.toMap(
                  file -> file, file -> ByteBuffer.wrap(LocalDisk.INSTANCE.read(file))));
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aCompactionThatTheLibraryHasGivenUpIsNoDamage(boolean isNative) throws IOException {
    var intact = closedStore(isNative);
    for (boolean isRepeated : List.of(false, true)) {
      var folder = copy(intact, freshFolder());
      var table = find(folder, TABLE);
      logCompaction(table, 98);
      if (isRepeated) {
        Files.move(table, logCompaction(table, 99));
      }

      try (var store = stores.open(folder, isNative)) {
        assertThat(count(store)).isEqualTo(ENTRIES);
      }

      assertThat(stores.repairs).isEmpty();
      assertIntact(folder);
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void theLostOutputOfAFinishedCompactionIsDamage(boolean isNative) throws IOException {
    var folder = closedStore(isNative);
    var table = find(folder, TABLE);
    var output = logCompaction(table, 98);
    Files.delete(table);

    stores.open(folder, isNative).close();

    assertRepaired(folder, output, Kind.DELETE);
  }

  /** Adds a record to the manifest that replaces a table of level 0, and returns the new table. */
  private static Path logCompaction(Path table, int output) throws IOException {
    var name = table.getFileName().toString().split("\\.", 2);
    var bytes = new byte[34];
    var record = LevelDbCoding.wrap(bytes).position(Integer.BYTES).putShort((short) 27);
    record.put((byte) 1); // a whole record
    record.put(new byte[] {6, 0, Byte.parseByte(name[0])});
    record.put(new byte[] {7, 1, (byte) output, 1});
    var key = new byte[] {9, 0, 1, 0, 0, 0, 0, 0, 0, 0};
    record.put(key).put(key).putInt(0, LevelDbCoding.checksum(bytes, 6, 28));
    var manifest = find(table.resolveSibling(""), "MANIFEST-\\d+");
    Files.write(manifest, bytes, StandardOpenOption.APPEND);
    return table.resolveSibling("0000" + output + "." + name[1]);
  }
}
