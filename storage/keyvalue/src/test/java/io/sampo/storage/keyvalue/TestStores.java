package io.sampo.storage.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskFile;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** Opens, fills and copies stores, and collects their repairs. */
final class TestStores {
  /** The source of a parameter that is true for the native library. */
  static final String LIBRARIES = "io.sampo.storage.keyvalue.TestStores#libraries";

  final List<String> repairs = new ArrayList<>();

  static List<Boolean> libraries() {
    return LevelDb.nativeWorks() ? List.of(true, false) : List.of(false);
  }

  LevelDbStore open(Path folder, boolean isNative) {
    return open(LocalDisk.INSTANCE, folder, isNative);
  }

  LevelDbStore open(Disk disk, Path folder, boolean isNative) {
    disk.createFolder(folder);
    return LevelDbStore.open(
        new StoreRecovery(
            new StoreFolder(disk, folder),
            new StoreSpace(folder, _ -> Long.MAX_VALUE, 0),
            isNative,
            damage -> repairs.add(damage.describe())));
  }

  /** Writes the entries with these numbers, each as a batch. */
  static void write(KeyValueStore store, int from, int until) {
    for (int i = from; i < until; i++) {
      store.write(new KeyValueBatch().put(new byte[] {(byte) i}, value(i)), true);
    }
  }

  /** Writes entries as release 0.5.0 does, and returns the folder of the database. */
  static Path writeAsEarlierRelease(Path folder, boolean isNative, int from, int until)
      throws IOException {
    var database = Files.createDirectories(folder.resolve(isNative ? "native" : "java"));
    try (var db = LevelDb.open(database, isNative)) {
      for (int i = from; i < until; i++) {
        db.put(new byte[] {(byte) i}, value(i));
      }
    }
    return database;
  }

  /** Returns the number of entries, which must be the first ones. */
  static int count(KeyValueStore store) {
    var count = new AtomicInteger();
    store.scan(
        new byte[0], (_, value) -> assertThat(value).isEqualTo(value(count.getAndIncrement())));
    return count.get();
  }

  /** Three values are more than one block of a LevelDB log. */
  private static byte[] value(int number) {
    var value = new byte[15_000];
    new Random(number).nextBytes(value);
    return value;
  }

  /** Returns the newest file whose name matches, outside {@code damaged/}. */
  static Path find(Path folder, String name) throws IOException {
    try (var files = Files.walk(folder)) {
      return files
          .filter(file -> !file.startsWith(folder.resolve("damaged")))
          .filter(file -> file.getFileName().toString().matches(name))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  static Path copy(Path folder, Path to) {
    try (var files = Files.walk(folder)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(folder.relativize(file)));
      }
      return to;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the local disk, which first tells each call's method and path, also of open files. */
  static Disk watchedDisk(BiConsumer<String, Path> before) {
    return watch(Disk.class, LocalDisk.INSTANCE, before);
  }

  private static <T> T watch(Class<T> type, T target, BiConsumer<String, Path> before) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          before.accept(
              method.getName(),
              target instanceof DiskFile file ? file.path() : (Path) arguments[0]);
          try {
            var result = method.invoke(target, arguments);
            return result instanceof DiskFile file ? watch(DiskFile.class, file, before) : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
