package io.sampo.storage.keyvalue;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.fileenv.EnvImpl;
import org.iq80.leveldb.fileenv.MmapLimiter;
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
  static final String CURRENT = "CURRENT";

  private static final long BLOCK_CACHE_BYTES = 1 << 20;
  private static final int MAX_OPEN_FILES = 64;

  /** Prefix of the native library's corruption errors. */
  private static final String DAMAGE = "Corruption:";

  private static final Pattern LOG_NAME = Pattern.compile("\\d+\\.log");
  private static final Pattern DATA_NAME = Pattern.compile("\\d+\\.(log|sst|ldb)");
  private static final Pattern MANIFEST_NAME = Pattern.compile("MANIFEST-\\d+");

  /**
   * Opens or creates a database in an existing directory. A batch torn by a process crash is
   * discarded.
   *
   * @param withNative true to use the native library, which requires {@link #nativeWorks}
   * @throws IOException if the database is corrupt or locked
   */
  public static DB open(Path folder, boolean withNative) throws IOException {
    requireCurrent(folder);
    if (!withNative) {
      return openPure(folder.toFile());
    }
    try {
      return openNative(folder);
    } catch (IOException | DBException e) {
      if (!isDamage(e) || !cutTornBatches(folder)) {
        throw e;
      }
      return openNative(folder);
    }
  }

  /**
   * Rejects a database that has data but has lost the file that names its manifest. Both libraries
   * would take it for a new one, delete its tables and keep only its latest writes.
   */
  private static void requireCurrent(Path folder) throws IOException {
    var names = LocalDisk.INSTANCE.list(folder);
    if (!names.contains(CURRENT) && names.stream().anyMatch(DATA_NAME.asMatchPredicate())) {
      throw new IOException("%s the file %s is missing".formatted(DAMAGE, CURRENT));
    }
  }

  private static DB openNative(Path folder) throws IOException {
    return JniDBFactory.factory.open(folder.toFile(), options());
  }

  /** Returns true for corruption, as opposed to a locked database or an I/O error. */
  private static boolean isDamage(Exception e) {
    return e.toString().contains(DAMAGE);
  }

  static boolean cutTornBatches(Path folder) {
    var disk = LocalDisk.INSTANCE;
    boolean any = false;
    for (var name : disk.list(folder)) {
      boolean isLog = LOG_NAME.matcher(name).matches() || MANIFEST_NAME.matcher(name).matches();
      if (isLog && TornLogRepair.repair(disk, folder.resolve(name))) {
        LOG.info("{}: discarded an incomplete last write batch", name);
        any = true;
      }
    }
    return any;
  }

  /**
   * Fsyncs all log files of an open database. LevelDB syncs only its current log, although the
   * previous one may still hold the only copy of some batches.
   */
  public static void force(Path folder) {
    var disk = LocalDisk.INSTANCE;
    for (var name : disk.list(folder)) {
      if (LOG_NAME.matcher(name).matches()) {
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

  private static DB openPure(File folder) throws IOException {
    try {
      return new DbImpl(
          options(), folder.getAbsolutePath(), EnvImpl.createEnv(MmapLimiter.newLimiter(0)));
    } catch (NoSuchMethodError e) {
      throw new IllegalStateException(
          "leveldb-api has to stand before leveldbjni-all on the class path, which brings an older"
              + " copy of the same classes",
          e);
    } catch (RuntimeException e) {
      throw new IOException(e); // the Java library reports damaged files in many ways
    }
  }

  private static Options options() {
    return new Options()
        .createIfMissing(true)
        .paranoidChecks(true)
        .compressionType(CompressionType.NONE)
        .writeBufferSize(WRITE_BUFFER_BYTES)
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
        return JniDBFactory.factory != null;
      } catch (LinkageError e) {
        LOG.info("native LevelDB is unavailable, using the pure-Java version: {}", e.toString());
        return false;
      }
    }
  }
}
