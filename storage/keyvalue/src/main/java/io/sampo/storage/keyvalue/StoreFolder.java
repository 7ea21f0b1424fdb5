package io.sampo.storage.keyvalue;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LockFile;
import java.io.Closeable;
import java.nio.file.Path;

/** The layout of the folder of a {@link LevelDbStore}. */
record StoreFolder(Disk disk, Path path) {
  Mirror mirror() {
    return new Mirror(disk, path.resolve("mirror"));
  }

  Witness witness() {
    return new Witness(disk, path.resolve("witness"));
  }

  /** Returns the current database. An earlier release may have left a native one beside it. */
  LevelDbFiles database() {
    return new LevelDbFiles(disk, databaseOf(isNative()), isNative());
  }

  boolean isNative() {
    return !disk.exists(databaseOf(false));
  }

  Path databaseOf(boolean isNative) {
    return path.resolve(isNative ? "native" : "java");
  }

  /** Returns where a database is built. While that exists, the current one may be missing. */
  Path unfinished() {
    return path.resolve("unfinished");
  }

  /** Moves a damaged part to {@code damaged/}, where it replaces the previous one of its name. */
  void setAside(Path part) {
    if (disk.exists(part)) {
      var damaged = path.resolve("damaged");
      var kept = damaged.resolve(part.getFileName());
      disk.createFolder(damaged);
      disk.delete(kept);
      ImmutableFileOperations.rename(part, kept);
    }
  }

  /** Deletes the database of either library, so that a crash leaves all of it or nothing. */
  void discardDatabase() {
    var discarded = path.resolve("discarded");
    disk.delete(discarded);
    for (boolean isNative : new boolean[] {true, false}) {
      if (disk.exists(databaseOf(isNative))) {
        ImmutableFileOperations.rename(databaseOf(isNative), discarded);
        disk.forceFolder(path);
        disk.delete(discarded);
      }
    }
  }

  /** Keeps other users out of the store until the result is closed. */
  Closeable lock() {
    return LockFile.acquire(path.resolve("LOCK"));
  }
}
