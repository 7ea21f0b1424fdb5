package io.sampo.storage.keyvalue;

import static io.sampo.storage.keyvalue.LevelDbCoding.string;
import static io.sampo.storage.keyvalue.LevelDbCoding.varint;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Reads the files of a LevelDB without a library. The libraries rewrite what they open and skip
 * some damage, and the native one can crash on it.
 */
record LevelDbFiles(Disk disk, Path folder, boolean isNative) implements StoreCopy.Source {
  // The tags of the fields in a manifest's records.
  private static final int COMPARATOR = 1;
  private static final int LOG_NUMBER = 2;
  private static final int COMPACTION_POINTER = 5;
  private static final int DELETED_TABLE = 6;
  private static final int NEW_TABLE = 7;

  /**
   * The files that a manifest lists, by their numbers. All logs from the first one count. If the
   * native library fails to sync the record of a compaction, it deletes the new tables instead of
   * the old ones, and may try again. Such a record does not count.
   */
  private static final class Listing {
    Set<Long> tables = Set.of();
    Set<Long> uncompacted = Set.of();
    long firstLog;

    void apply(ByteBuffer record) {
      var added = new ArrayList<Long>();
      var deleted = new ArrayList<Long>();
      while (record.hasRemaining()) {
        int tag = (int) varint(record);
        if (tag == COMPACTION_POINTER || tag == DELETED_TABLE || tag == NEW_TABLE) {
          varint(record); // the level
        }
        switch (tag) {
          case COMPARATOR, COMPACTION_POINTER -> string(record);
          case LOG_NUMBER -> firstLog = varint(record);
          case DELETED_TABLE -> deleted.add(varint(record));
          case NEW_TABLE -> {
            added.add(varint(record));
            varint(record); // its size, before its lowest and its highest key
            string(record);
            string(record);
          }
          default -> varint(record);
        }
      }
      var before = tables.containsAll(deleted) ? tables : uncompacted;
      tables = new TreeSet<>(before);
      deleted.forEach(tables::remove);
      tables.addAll(added); // a table that changes its level is both deleted and added
      uncompacted = deleted.isEmpty() ? tables : before;
    }

    Set<Long> tablesAmong(Set<Long> files) {
      return !files.containsAll(tables) && files.containsAll(uncompacted) ? uncompacted : tables;
    }
  }

  /** Returns false if no library has got as far as its first log. */
  boolean hasData() {
    return disk.listIfExists(folder).stream().anyMatch(LevelDb::holdsData);
  }

  /** Verifies the tables that exist, whether the manifest lists them or not. */
  boolean hasNoDamagedTable() {
    try {
      for (var name : disk.listIfExists(folder)) {
        if (LevelDb.holdsData(name) && !LevelDb.isLog(name)) {
          readTable(folder.resolve(name), (_, _) -> {});
        }
      }
      return true;
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return false;
    }
  }

  /** Returns the logs, the oldest first. */
  List<Path> logs() {
    return disk.list(folder).stream()
        .filter(LevelDb::isLog)
        .map(folder::resolve)
        .sorted(Comparator.comparingLong(LevelDbFiles::numberOf))
        .toList();
  }

  @Override
  public StoreCopy.End read(ObjLongConsumer<KeyValueBatch.Change> changes) {
    var manifest = findManifest();
    var listing = new Listing();
    var end = readLog(manifest, listing::apply);
    if (end.offsetBytes() == 0) {
      throw StorageException.corrupt(manifest, 0, "it has no intact record");
    }
    var files = new HashMap<Long, Path>();
    disk.list(folder).stream()
        .filter(LevelDb::holdsData)
        .map(folder::resolve)
        .forEach(file -> files.put(numberOf(file), file));
    for (long number : listing.tablesAmong(files.keySet())) {
      var table = files.get(number);
      if (table == null) {
        throw missing(manifest, number, isNative ? ".sst" : ".ldb");
      }
      readTable(table, changes);
    }
    if (listing.firstLog > 0 && !files.containsKey(listing.firstLog)) {
      throw missing(manifest, listing.firstLog, ".log");
    }
    for (var log : logs()) {
      if (numberOf(log) >= listing.firstLog) {
        end = readLog(log, batch -> readBatch(batch, changes));
      }
    }
    // A manifest lists a log before that gets its first write.
    if (listing.firstLog == 0 && (end.offsetBytes() > 0 || files.size() > logs().size())) {
      throw StorageException.corrupt(manifest, 0, "it lists no log");
    }
    return end;
  }

  private Path findManifest() {
    var current = folder.resolve(LevelDb.CURRENT);
    var name = new String(UncachedInput.readAll(disk, current), UTF_8);
    if (!name.matches("MANIFEST-\\d+\n")) {
      throw StorageException.corrupt(current, 0, "it names no manifest");
    }
    var manifest = folder.resolve(name.strip());
    if (!disk.exists(manifest)) {
      throw StorageException.corrupt(manifest, 0, "CURRENT names the file, but it is missing");
    }
    return manifest;
  }

  private void readTable(Path file, ObjLongConsumer<KeyValueBatch.Change> changes) {
    new LevelDbTable(file, UncachedInput.readAll(disk, file)).read(changes);
  }

  private StoreCopy.End readLog(Path file, Consumer<ByteBuffer> records) {
    var content = UncachedInput.readAll(disk, file);
    return new StoreCopy.End(file, LevelDbLog.read(file, content, records), content.length);
  }

  private static void readBatch(ByteBuffer batch, ObjLongConsumer<KeyValueBatch.Change> changes) {
    long first = batch.getLong();
    int count = batch.getInt();
    for (int i = 0; i < count; i++) {
      boolean isPut = batch.get() == LevelDbCoding.PUT;
      changes.accept(
          new KeyValueBatch.Change(string(batch), isPut ? string(batch) : null), first + i);
    }
  }

  private static long numberOf(Path file) {
    var name = PortableFileNames.name(file);
    return Long.parseLong(name, 0, name.indexOf('.'), 10);
  }

  private StorageException missing(Path manifest, long number, String suffix) {
    return StorageException.corrupt(
        folder.resolve(String.format(Locale.ROOT, "%06d%s", number, suffix)),
        0,
        manifest.getFileName() + " lists the file, but it is missing");
  }
}
