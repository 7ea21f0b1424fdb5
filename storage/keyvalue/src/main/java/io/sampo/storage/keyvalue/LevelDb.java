package io.sampo.storage.keyvalue;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens LevelDB, native or pure Java. The native library cannot read the Java one's tables, which
 * have other file names.
 *
 * <p>The native library writes through memory mappings and crashes the process if the disk fills
 * up, so its users must reserve free space. The Java one is configured to use plain writes, which
 * throw.
 */
public final class LevelDb {
  private LevelDb() {}

  private static final Logger LOG = LoggerFactory.getLogger(LevelDb.class);

  /** Memtable size. Entries are small, so 1 MiB holds tens of thousands. */
  static final int WRITE_BUFFER_BYTES = 1 << 20;

  /** The file that names the current manifest. */
  public static final String CURRENT = "CURRENT";

  private static final long BLOCK_CACHE_BYTES = 1 << 20;
  private static final int MAX_OPEN_FILES = 64;

  private static final Pattern LOG_NAME = Pattern.compile("\\d+\\.log");
  private static final Pattern DATA_NAME = Pattern.compile("\\d+\\.(log|sst|ldb)");

  /**
   * Opens or creates a database in an existing directory. The Java library skips a torn or damaged
   * batch of its log, and the native one may reject either.
   *
   * @param withNative true to use the native library, which requires {@link #nativeWorks}
   * @throws IOException if the database is corrupt or locked
   */
  public static DB open(Path folder, boolean withNative) throws IOException {
    return open(folder, withNative, WRITE_BUFFER_BYTES);
  }

  static DB open(Path folder, boolean withNative, int writeBufferBytes) throws IOException {
    var options = options().createIfMissing(isNew(folder)).writeBufferSize(writeBufferBytes);
    return withNative
        ? JniDBFactory.factory.open(folder.toFile(), options)
        : openPure(folder.toFile(), options);
  }

  /**
   * Returns true if the folder has no database yet. Both libraries would also begin a new one, and
   * delete the tables, if the file that names the manifest is lost, or if they fail to look for it.
   */
  private static boolean isNew(Path folder) throws IOException {
    var names = LocalDisk.INSTANCE.list(folder);
    if (!names.contains(CURRENT) && names.stream().anyMatch(LevelDb::holdsData)) {
      throw new IOException("Corruption: the file %s is missing".formatted(CURRENT));
    }
    return !names.contains(CURRENT);
  }

  static boolean isLog(String name) {
    return LOG_NAME.matcher(name).matches();
  }

  /** Returns true for the name of a log or a table. */
  static boolean holdsData(String name) {
    return DATA_NAME.matcher(name).matches();
  }

  /**
   * Fsyncs all log files of an open database. LevelDB syncs only its current log, although the
   * previous one may still hold the only copy of some batches.
   */
  public static void force(Path folder) {
    var disk = LocalDisk.INSTANCE;
    for (var name : disk.list(folder)) {
      if (isLog(name)) {
        var log = folder.resolve(name);
        try (var open = disk.open(log)) {
          open.force();
        } catch (StorageException e) {
          if (disk.exists(log)) {
            throw e;
          }
          LOG.debug("skipping fsync of {}: already compacted into a durable table", log);
        }
      }
    }
  }

  private static DB openPure(File folder, Options options) throws IOException {
    try {
      return new DbImpl(options, folder.getAbsolutePath(), new WholeWriteEnv());
    } catch (NoSuchMethodError e) {
      throw new IllegalStateException(
          "leveldb-api has to stand before leveldbjni-all on the class path, which brings an older"
              + " copy of the same classes",
          e);
    } catch (RuntimeException e) {
      if (String.valueOf(e.getMessage()).contains("create if missing")) {
        throw new FileSystemException(folder.getPath(), null, "cannot look for " + CURRENT);
      }
      throw new IOException(e); // the Java library reports damaged files in many ways
    }
  }

  private static Options options() {
    return new Options()
        .paranoidChecks(true)
        .compressionType(CompressionType.NONE)
        .cacheSize(BLOCK_CACHE_BYTES)
        .maxOpenFiles(MAX_OPEN_FILES);
  }

  /** Returns true if the native LevelDB library loads on this machine. Logs once if not. */
  public static boolean nativeWorks() {
    return Native.WORKS;
  }

  /**
   * Returns true if the native library can open this directory. JNI passes the path in modified
   * UTF-8, which breaks supplementary characters.
   */
  public static boolean nativeWorksIn(Path folder) {
    return folder.toAbsolutePath().toString().codePoints().allMatch(Character::isBmpCodePoint)
        && nativeWorks();
  }

  private static final class Native {
    private static final boolean WORKS = load();

    private static boolean load() {
      try {
        return !Boolean.getBoolean("sampo.leveldb.java") && JniDBFactory.factory != null;
      } catch (LinkageError e) {
        LOG.info("native LevelDB is unavailable, using the pure-Java version: {}", e.toString());
        return false;
      }
    }
  }
}
