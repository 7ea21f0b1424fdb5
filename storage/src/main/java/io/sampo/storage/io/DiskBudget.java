package io.sampo.storage.io;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/** The free space of a node's volume. Thread-safe. */
public final class DiskBudget implements AutoCloseable {
  /** How much room the volume has. */
  public enum Level {
    OK,
    /** Everything works, but the volume should get no more replicas. */
    LOW,
    /** Upserts are rejected. */
    FULL
  }

  private static final long MAX_UNIT_BYTES = 64L << 20;
  private static final long MAX_AGE_NANOS = 900_000_000;
  private static final Map<Path, DiskBudget> OPEN = new ConcurrentHashMap<>();
  private static final Executor SAMPLER =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("sampo-disk").factory());

  private final Path folder;
  private final FileSystemSpaceProbe probe;
  private final AtomicBoolean isSampling = new AtomicBoolean();
  private final long totalBytes;
  private volatile long freeBytes;
  private volatile long measuredNanos;
  private volatile Level level = Level.OK;

  private DiskBudget(Path folder) {
    this.folder = folder;
    probe = FileSystemSpaceProbe.of(folder);
    totalBytes = probe.totalBytes();
    measure();
  }

  /** Returns the budget of an existing storage folder: the same one until it is closed. */
  public static DiskBudget of(Path folder) {
    return OPEN.computeIfAbsent(folder.toAbsolutePath().normalize(), DiskBudget::new);
  }

  /** Returns the last measured level, and has an old one measured again. Never blocks. */
  public Level level() {
    if (System.nanoTime() - measuredNanos > MAX_AGE_NANOS
        && isSampling.compareAndSet(false, true)) {
      SAMPLER.execute(() -> {
        try {
          measure();
        } catch (StorageException _) {
          measuredNanos = System.nanoTime(); // writers report a failing disk
        } finally {
          isSampling.set(false);
        }
      });
    }
    return level;
  }

  /** Returns the last measured free space. Never blocks. */
  public long freeBytes() {
    var _ = level();
    return freeBytes;
  }

  /** Returns the size of the volume. Never blocks. */
  public long totalBytes() {
    return totalBytes;
  }

  private void measure() {
    long free = probe.usableBytes();
    long unit = Math.min(MAX_UNIT_BYTES, totalBytes / 20);
    long full = 2 * unit + (level == Level.FULL ? unit / 2 : 0);
    long low = Math.max(4 * unit, totalBytes / 10) + (level == Level.OK ? 0 : unit / 2);
    freeBytes = free;
    level = free < full ? Level.FULL : free < low ? Level.LOW : Level.OK;
    measuredNanos = System.nanoTime();
  }

  @Override
  public void close() {
    OPEN.remove(folder, this);
  }
}
