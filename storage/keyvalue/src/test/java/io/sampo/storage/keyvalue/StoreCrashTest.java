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

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Interrupts each step of a {@link LevelDbStore}. No crash may lose a write or look like damage.
 */
class StoreCrashTest {
  private static final Set<String> STEPS =
      Set.of("write", "force", "replace", "createFolder", "forceFolder", "delete");
  private static final String LOG = "\\d+\\.log";
  private static final int BLOCK = 32 << 10;

  /** Lengths at which a log ends within its third batch, which spans two blocks. */
  private static final List<Integer> TORN =
      List.of(BLOCK - 999, BLOCK - 1, BLOCK, BLOCK + 3, BLOCK + 4000);

  @TempDir Path temp;

  private final TestStores stores = new TestStores();

  private Path folder() {
    return temp.resolve("store");
  }

  /** Opens the store, writes once, and then opens what a crash before each step would have left. */
  private void crashAtEachStep(boolean isNative, int entries) throws IOException {
    Files.createDirectories(folder());
    var images = new ArrayList<Path>();
    var disk =
        watchedDisk((method, _) -> {
          if (STEPS.contains(method)) {
            images.add(copy(folder(), temp.resolve("crash-" + images.size())));
          }
        });
    try (var store = stores.open(disk, folder(), isNative)) {
      write(store, entries, entries + 1);
    }
    assertThat(images).hasSizeGreaterThan(8);
    int least = entries;
    for (var image : images) {
      try (var store = stores.open(image, isNative)) {
        assertThat(count(store)).as("%s", image).isBetween(least, entries + 1);
        least = count(store);
      }
    }
    assertThat(least).isEqualTo(entries + 1);
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void theFirstOpeningSurvivesACrashAtEachStep(boolean isNative) throws IOException {
    crashAtEachStep(isNative, 0);

    assertThat(stores.repairs).isEmpty();
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aMigrationSurvivesACrashAtEachStep(boolean isNative) throws IOException {
    writeAsEarlierRelease(folder(), LevelDb.nativeWorks(), 0, 10);
    writeAsEarlierRelease(folder(), LevelDb.nativeWorks(), 10, 20);

    crashAtEachStep(isNative, 20);

    assertThat(stores.repairs).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mirror", "witness", "CURRENT"})
  void aRepairSurvivesACrashAtEachStep(String name) throws IOException {
    try (var store = stores.open(folder(), LevelDb.nativeWorks())) {
      write(store, 0, 3);
    }
    Files.writeString(find(folder(), name), "damaged");

    crashAtEachStep(LevelDb.nativeWorks(), 3);
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aTornWriteIsDroppedFromTheMirrorOrFinishedInTheDatabase(boolean isNative)
      throws IOException {
    var before = temp.resolve("before");
    try (var store = stores.open(folder(), isNative)) {
      write(store, 0, 2);
      copy(folder(), before);
      write(store, 2, 3);
    }
    for (int bytes : TORN) {
      var inMirror = copy(before, temp.resolve("mirror-" + bytes));
      tear(folder().resolve("mirror"), inMirror.resolve("mirror"), bytes, false);
      assertOpensWith(inMirror, isNative, 2);

      var inDatabase = copy(folder(), temp.resolve("database-" + bytes));
      Files.write(inDatabase.resolve("witness"), Files.readAllBytes(before.resolve("witness")));
      tear(find(folder(), LOG), find(inDatabase, LOG), bytes, isNative);
      assertOpensWith(inDatabase, isNative, 3);
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aTornWriteOfAnEarlierReleaseIsDropped(boolean isNative) throws IOException {
    writeAsEarlierRelease(folder(), isNative, 0, 3);
    for (int bytes : TORN) {
      var torn = copy(folder(), temp.resolve("torn-" + bytes));
      tear(find(folder(), LOG), find(torn, LOG), bytes, isNative);
      assertOpensWith(torn, isNative, 2);
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aTornEditOfTheManifestIsDropped(boolean isNative) throws IOException {
    assertOpensWith(folder(), isNative, 0);
    // The header of a fragment of 20 bytes, and the first of those.
    var torn = Arrays.copyOf(new byte[] {0, 0, 0, 0, 20, 0, 1, 9}, 100);
    Files.write(find(folder(), "MANIFEST-\\d+"), torn, StandardOpenOption.APPEND);

    assertOpensWith(folder(), isNative, 1);
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aLogThatFailsToOpenAfterAFailedOpeningIsKept(boolean isNative) throws IOException {
    try (var store = stores.open(folder(), isNative)) {
      write(store, 0, 1);
    }
    var log = find(folder(), LOG);
    Files.createFile(log.resolveSibling("000099.log")); // of the failed opening
    var content = Files.move(log, temp.resolve("content"));
    var hidden = temp.resolve("hidden");
    Files.createSymbolicLink(log, content);
    var disk =
        watchedDisk((method, path) -> {
          if (method.equals("truncate")) { // of the mirror, between the survey and the opening
            ImmutableFileOperations.rename(content, hidden);
          } else if (method.equals("createFolder") && !path.equals(folder())) {
            throw StorageException.of(path, new IOException("Too many open files"));
          }
        });

    assertThatThrownBy(() -> stores.open(disk, folder(), isNative))
        .isInstanceOf(StorageException.class);

    Files.move(hidden, content);
    assertOpensWith(folder(), isNative, 1);
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aFailedRebuildLeavesTwoCopies(boolean isNative) throws IOException {
    var behind = temp.resolve("behind");
    try (var store = stores.open(folder(), isNative)) {
      write(store, 0, 2);
      copy(folder(), behind);
      write(store, 2, 3);
    }
    Files.write(behind.resolve("mirror"), Files.readAllBytes(folder().resolve("mirror")));
    var disk =
        watchedDisk((method, path) -> {
          if (method.equals("open") && path.startsWith(behind.resolve("unfinished"))) {
            throw StorageException.of(path, new IOException("Too many open files"));
          }
        });
    assertThatThrownBy(() -> stores.open(disk, behind, isNative)).hasMessageContaining("Too many");

    Files.writeString(behind.resolve("mirror"), "damaged");

    try (var store = stores.open(behind, isNative)) {
      assertThat(count(store)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aDatabaseThatAnEarlierReleaseFailedToCreateIsReplaced(boolean isNative) throws IOException {
    var database = Files.createDirectories(folder().resolve("native"));
    Files.writeString(database.resolve("CURRENT"), "MANIFEST-000001\n");
    Files.write(database.resolve("MANIFEST-000001"), new byte[41]);

    assertOpensWith(folder(), isNative, 0);
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void writesOfAnEarlierReleaseAfterTheMigrationAreKept(boolean isNative) throws IOException {
    assertOpensWith(folder(), isNative, 0);
    writeAsEarlierRelease(folder(), isNative, 1, 3);

    assertOpensWith(folder(), isNative, 3);
  }

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aWriteToAFailingDiskDoesNotReachTheLibrary(boolean isNative) throws IOException {
    for (var failing : List.of("open", "write", "force")) {
      var folder = temp.resolve(failing);
      var hasFailed = new AtomicBoolean();
      var disk =
          watchedDisk((method, path) -> {
            if (hasFailed.get() && method.equals(failing)) {
              throw StorageException.of(path, new IOException("Read-only file system"));
            }
          });
      try (var store = stores.open(disk, folder, isNative)) {
        hasFailed.set(true);
        assertThatThrownBy(() -> write(store, 0, 1)).hasMessageContaining("Read-only");
        hasFailed.set(false);
        assertThatThrownBy(() -> write(store, 0, 1)).hasMessageContaining("Read-only");
      }
      assertThat(find(folder, LOG)).isEmptyFile();
    }
  }

  /** A mapped file has zeros after the torn write. */
  private static void tear(Path whole, Path torn, int bytes, boolean isMapped) throws IOException {
    var written = Arrays.copyOf(Files.readAllBytes(whole), bytes);
    Files.write(torn, Arrays.copyOf(written, isMapped ? 2 * BLOCK : bytes));
  }

  /** Also adds an entry, which must survive the next opening. */
  private void assertOpensWith(Path folder, boolean isNative, int entries) {
    try (var store = stores.open(folder, isNative)) {
      assertThat(count(store)).isEqualTo(entries);
      write(store, entries, entries + 1);
    }
    try (var store = stores.open(folder, isNative)) {
      assertThat(count(store)).isEqualTo(entries + 1);
    }
    assertThat(stores.repairs).isEmpty();
  }
}
