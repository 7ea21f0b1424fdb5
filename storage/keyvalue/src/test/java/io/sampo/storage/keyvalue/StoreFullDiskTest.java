package io.sampo.storage.keyvalue;

import static io.sampo.storage.keyvalue.TestStores.LIBRARIES;
import static io.sampo.storage.keyvalue.TestStores.count;
import static io.sampo.storage.keyvalue.TestStores.watchedDisk;
import static io.sampo.storage.keyvalue.TestStores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.Tmpfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fills a real disk under a {@link LevelDbStore}, as another process would. */
class StoreFullDiskTest {
  private static final int DISK_BYTES = 8 << 20;
  private static final byte[] EARLIER = {1};
  private static final byte[] KEY = {2};

  /** One value fits the native library's first mapping, and the other needs three more. */
  private static final int[] VALUE_BYTES = {10_000, 500_000};

  @TempDir Path temp;

  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aDiskThatFillsAtAnyStepOfAWriteFailsAtMostThatWrite(boolean isNative) throws IOException {
    try (var disk = Tmpfs.mount(temp.resolve("small"), String.valueOf(DISK_BYTES))) {
      for (int bytes : VALUE_BYTES) {
        var value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        int step = 1;
        while (writeAndFillAt(step, disk.path(), isNative, value)) {
          step++;
        }
        assertThat(step).isGreaterThan(8);
      }
    }
  }

  /** The free space that a file system reports ignores the quota of a user. */
  @ParameterizedTest
  @MethodSource(LIBRARIES)
  void aLimitThatTheFreeSpaceDoesNotShowFailsAWrite(boolean isNative) throws IOException {
    var stores = new TestStores();
    try (var disk = Tmpfs.mount(temp.resolve("small"), String.valueOf(DISK_BYTES))) {
      var folder = disk.path().resolve("store");
      var filler = Files.write(disk.path().resolve("filler"), new byte[3 << 20]);
      var files = new StoreFolder(LocalDisk.INSTANCE, folder);
      var acknowledged = new AtomicInteger();
      try (var store = stores.open(folder, isNative)) {
        assertThat(files.isNative()).isEqualTo(isNative);
        assertThatThrownBy(
                () -> {
                  while (true) {
                    write(store, acknowledged.get(), acknowledged.get() + 1);
                    acknowledged.incrementAndGet();
                  }
                })
            .isInstanceOfSatisfying(
                StorageException.class, e -> assertThat(e.isDiskFull()).isTrue());
      }
      assertThat(files.databaseOf(true)).doesNotExist();

      Files.delete(filler);
      try (var store = stores.open(folder, isNative)) {
        assertThat(count(store)).isBetween(acknowledged.get(), acknowledged.get() + 1);
      }
    }
  }

  /** Returns false if the write has fewer steps. */
  private static boolean writeAndFillAt(int step, Path mount, boolean isNative, byte[] value) {
    var folder = mount.resolve("store");
    var filler = mount.resolve("filler");
    var stepsLeft = new AtomicInteger();
    var disk =
        watchedDisk((_, _) -> {
          if (stepsLeft.decrementAndGet() == 0) {
            assertThatThrownBy(() -> Files.write(filler, new byte[DISK_BYTES]))
                .isInstanceOf(IOException.class);
          }
        });
    boolean isAcknowledged = false;
    try (var store = open(disk, folder, isNative)) {
      assertThat(new StoreFolder(disk, folder).isNative()).isEqualTo(isNative);
      store.write(new KeyValueBatch().put(EARLIER, EARLIER), true);
      stepsLeft.set(step);
      store.write(new KeyValueBatch().put(KEY, value), true);
      isAcknowledged = true;
    } catch (StorageException e) {
      assertThat(e.isDiskFull()).as("step %d: %s", step, e).isTrue();
    }
    boolean wasFilled = Files.exists(filler);
    assertThat(wasFilled || isAcknowledged).isTrue();

    LocalDisk.INSTANCE.delete(filler);
    try (var store = open(LocalDisk.INSTANCE, folder, isNative)) {
      assertThat(store.get(EARLIER)).isEqualTo(EARLIER);
      if (isAcknowledged || store.get(KEY) != null) {
        assertThat(store.get(KEY)).as("step %d", step).isEqualTo(value);
      }
    }
    LocalDisk.INSTANCE.delete(folder);
    return wasFilled;
  }

  private static LevelDbStore open(Disk disk, Path folder, boolean isNative) {
    disk.createFolder(folder);
    return LevelDbStore.open(
        new StoreRecovery(
            new StoreFolder(disk, folder),
            StoreSpace.of(folder),
            isNative,
            damage -> fail(damage.describe())));
  }
}
