package io.sampo.storage.io;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Divides the free space of a volume among its writers, so that they stop in one order as it
/// fills. Thread-safe.
///
/// - The *unit* R is 64 MiB, or a twentieth of a smaller volume.
/// - A writer's *floor* is the free space that it must leave.
/// - The *ballast* is a file of R/2 that the writers of the last four rows may shrink. It keeps
///   them going after another process has taken all free space.
///
/// | Writer | Floor |
/// |---|---|
/// | {@linkplain #copyRoom Copies of busy graphs} | The low mark, max(4R, 10%), and the disk quota |
/// | {@link Use#ARCHIVE} | As `BULK`, or min(1 GiB, 5%) if that is more |
/// | {@link Use#BULK} | 2.5R |
/// | {@link Use#UPSERT} | 1.5R, and none starts while the level is `FULL`: from 2R until 2.5R |
/// | {@link Use#REPLICATION} | R |
/// | {@link Use#REWRITE} | R/4 |
/// | {@link Use#DELETION} | R/8 |
/// | {@link Use#LOG} | R/16 |
/// | {@link Use#METADATA} | R/32 |
///
/// The {@link Level} follows the free space. Each ends R/2 above where it began, so that it does
/// not come and go:
///
/// | from | to | when the free space is |
/// |---|---|---|
/// | `OK` | `LOW` | below the low mark |
/// | `OK`, `LOW` | `FULL` | below 2R |
/// | `FULL` | `LOW` | at least 2.5R |
/// | `LOW`, `FULL` | `OK` | at least the low mark plus R/2 |
///
/// A {@linkplain #claim claim} measures the free space, shrinks the ballast if the writer may and
/// must, and returns what is free above the writer's floor.
///
/// Invariants:
///
/// 1. The floors fall from row to row. What one step of a write has admitted, the next has room
///    for: a follower what its leader admitted, the WAL what a replica admitted, and the WAL's
///    index what the WAL appended.
/// 2. Work that can wait, and the growth of the ballast, never make the level `FULL`.
/// 3. The ballast shrinks only when a writer needs it, so that a process that is still filling the
///    volume does not get it.
///
/// Nothing is reserved: each claim measures the volume, with one system call. Concurrent writers
/// can therefore overdraw a floor, and the gap to the next floor absorbs that.
///
/// The level is part of the peer's health; see `docs/contributing/protocols.md#health`.
public final class DiskBudget implements AutoCloseable {
  /** How much room the volume has. A level ends only at R/2 above the mark at which it began. */
  public enum Level {
    OK,
    /** Everything works, but the volume should get no more replicas. */
    LOW,
    /** Upserts are rejected. */
    FULL
  }

  /** The writers, in the order in which they stop. */
  public enum Use {
    /** Archives of changes, which grow unattended. */
    ARCHIVE,
    /** Merges, graph builds, incoming replicas, snapshots, backups and restores. */
    BULK,
    /** New updates that add data. */
    UPSERT,
    /** Updates that another replica has accepted. One that misses them is marked Dead. */
    REPLICATION,
    /** Vacuums, and the files of indexes that exist already. */
    REWRITE,
    /** Deletions of points, flushes, and changes of a replica's state or schema. */
    DELETION,
    /** The WAL. */
    LOG,
    /** The Raft log and the WAL's index. */
    METADATA
  }

  /** The sizes of a file system. Each call may block, and may throw {@link StorageException}. */
  public interface Volume {
    /** Returns the bytes available to this process. */
    long usableBytes();

    long totalBytes();

    /** Returns the bytes that a disk quota counts. */
    default long usedBytes() {
      return totalBytes() - usableBytes();
    }
  }

  private static final long MAX_UNIT_BYTES = 64L << 20;
  private static final long MAX_ARCHIVE_FLOOR_BYTES = 1L << 30;

  /** A volume with more free space needs no ballast yet: it cannot fill between two checks. */
  private static final long ROOMY_BYTES = 4L << 30;

  /** The copies of busy graphs may take one part in this many of the space free without them. */
  private static final int COPY_PARTS = 10;

  /** A new copy needs more room than an existing one, so that a copy does not come and go. */
  private static final int NEW_COPY_PARTS = 12;

  /** A metered writer claims this much at a time, or R/32 if that is less. */
  private static final long METER_STEP_BYTES = 1L << 20;

  /** With four polls a second, every fourth starts a measurement. */
  private static final long MAX_AGE_NANOS = 900_000_000;

  private static final Map<Path, DiskBudget> OPEN = new ConcurrentHashMap<>();

  private static final Executor BACKGROUND =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("sampo-disk").factory());

  /** The budget of files outside a node, which only the file system limits. */
  public static final DiskBudget UNLIMITED =
      new DiskBudget(new BoundlessVolume(), null, Runnable::run, () -> 0);

  private final Volume volume;
  private final @Nullable Ballast ballast;
  private final Executor background;
  private final LongSupplier nanoTime;
  private final AtomicBoolean isSampling = new AtomicBoolean();

  private volatile long totalBytes;
  private volatile long freeBytes;
  private volatile long measuredNanos;
  private volatile boolean keepsBallast;
  private volatile Level level = Level.OK;

  private record BoundlessVolume() implements Volume {
    @Override
    public long usableBytes() {
      return Long.MAX_VALUE / 2;
    }

    @Override
    public long totalBytes() {
      return Long.MAX_VALUE / 2;
    }
  }

  DiskBudget(Volume volume, @Nullable Ballast ballast, Executor background, LongSupplier nanoTime) {
    this.volume = volume;
    this.ballast = ballast;
    this.background = background;
    this.nanoTime = nanoTime;
    measureAll();
  }

  /** Returns a budget without ballast, which measures on the calling thread. */
  public static DiskBudget of(Volume volume, LongSupplier nanoTime) {
    return new DiskBudget(volume, null, Runnable::run, nanoTime);
  }

  /** Returns the budget of an existing storage folder: the same one until it is closed. */
  public static DiskBudget open(Path storage) {
    return OPEN.computeIfAbsent(
        storage.toAbsolutePath().normalize(),
        folder ->
            new DiskBudget(
                FileSystemSpaceProbe.of(folder), Ballast.in(folder), BACKGROUND, System::nanoTime));
  }

  /** Returns the open budget of the storage folder that contains a path. Reads no file. */
  static Optional<DiskBudget> find(Path path) {
    for (var at = path.toAbsolutePath().normalize(); at != null; at = at.getParent()) {
      var budget = OPEN.get(at);
      if (budget != null) {
        return Optional.of(budget);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the budget for an existing folder: that of the node whose storage folder and volume
   * contain it, or else one with the same floors and no ballast.
   */
  public static DiskBudget of(Path folder) {
    var probe = FileSystemSpaceProbe.of(folder);
    return find(folder)
        .filter(budget -> probe.isSameVolume(budget.volume))
        .orElseGet(() -> new DiskBudget(probe, null, BACKGROUND, System::nanoTime));
  }

  /** Returns the last measured level, and has an old one measured again. Never blocks. */
  public Level level() {
    if (nanoTime.getAsLong() - measuredNanos > MAX_AGE_NANOS) {
      sample(this::measureAll);
    }
    return level;
  }

  /** Returns the last measured free space, without the ballast. Never blocks. */
  public long freeBytes() {
    var _ = level();
    return freeBytes;
  }

  /** Returns the last measured size of the volume. Never blocks. */
  public long totalBytes() {
    return totalBytes;
  }

  /** Returns the free space below which a volume of this size is {@link Level#LOW}. */
  public static long lowMarkBytes(long totalBytes) {
    return Math.max(4 * unitBytes(totalBytes), totalBytes / 10);
  }

  /** Returns the free space above which a volume of this size is {@link Level#OK} again. */
  public static long okMarkBytes(long totalBytes) {
    return lowMarkBytes(totalBytes) + unitBytes(totalBytes) / 2;
  }

  private static long unitBytes(long totalBytes) {
    return Math.min(MAX_UNIT_BYTES, totalBytes / 20);
  }

  public long floorBytes(Use use) {
    return floorBytes(use, totalBytes);
  }

  private static boolean floorsFall(long totalBytes) {
    var uses = Use.values();
    return IntStream.range(1, uses.length)
        .allMatch(i -> floorBytes(uses[i], totalBytes) <= floorBytes(uses[i - 1], totalBytes));
  }

  private static long floorBytes(Use use, long totalBytes) {
    long unit = unitBytes(totalBytes);
    return switch (use) {
      case ARCHIVE ->
          Math.max(
              floorBytes(Use.BULK, totalBytes), Math.min(MAX_ARCHIVE_FLOOR_BYTES, totalBytes / 20));
      case BULK -> 5 * unit / 2;
      case UPSERT -> 3 * unit / 2;
      case REPLICATION -> unit;
      case REWRITE -> unit / 4;
      case DELETION -> unit / 8;
      case LOG -> unit / 16;
      case METADATA -> unit / 32;
    };
  }

  /** Returns what a writer could claim at the last measurement, ballast included. Never blocks. */
  public long estimateRoom(Use use) {
    return room(use, freeBytes() + ballastBytes(use));
  }

  private long room(Use use, long free) {
    long room = free - floorBytes(use);
    return use == Use.UPSERT && level == Level.FULL ? Math.min(0, room) : room;
  }

  private long ballastBytes(Use use) {
    return ballast == null || use.compareTo(Use.REWRITE) < 0 ? 0 : ballast.bytes();
  }

  /** Measures the bytes that a writer may add, which are negative below its floor. */
  public long room(Use use) {
    return claim(use, 0);
  }

  /** Like {@link #room(Use)}, but first frees ballast for {@code bytes} if the writer may. */
  public long claim(Use use, long bytes) {
    long free = measure();
    long deletionFloor = floorBytes(Use.DELETION);
    long lackingBytes = Math.max(floorBytes(use), deletionFloor) + bytes - free;
    long ballastBytes = ballastBytes(use);
    // A rewrite is optional, so it takes no ballast unless that makes it fit.
    boolean helps = use != Use.REWRITE || lackingBytes <= ballastBytes;
    if (ballast != null && lackingBytes > 0 && ballastBytes > 0 && helps) {
      assert use.compareTo(Use.REWRITE) >= 0 : use + " takes ballast";
      ballast.shrinkTo(ballastBytes - lackingBytes - deletionFloor / 2);
      free = measure();
    }
    return room(use, free);
  }

  /** Returns true if a writer may add this many bytes. */
  public boolean hasRoom(Use use, long bytes) {
    return claim(use, bytes) >= Math.max(1, bytes);
  }

  /**
   * Returns a check for a file of unknown length, which one thread at a time calls with the size of
   * each write, beforehand. It throws a {@link StorageException} instead of passing the floor.
   */
  public LongConsumer meter(Use use, Path file) {
    return new LongConsumer() {
      private long claimedBytes;

      @Override
      public void accept(long bytes) {
        if (bytes > claimedBytes) {
          long room = claim(use, bytes);
          if (room < bytes) {
            throw new StorageException(new StorageFailure.DiskFull(file, freeBytes));
          }
          long stepBytes = Math.min(METER_STEP_BYTES, floorBytes(Use.METADATA));
          claimedBytes = Math.min(room, bytes + stepBytes);
        }
        claimedBytes -= bytes;
        assert claimedBytes >= 0 : "a metered writer passes its floor";
      }
    };
  }

  /** Returns the {@link #meter} of a bulk writer, for a file in any existing folder. */
  public static LongConsumer meterBulk(Path file) {
    return of(file.toAbsolutePath().resolveSibling("")).meter(Use.BULK, file);
  }

  /**
   * Measures how many bytes all copies of busy graphs may take together.
   *
   * @param heldBytes what they take now
   * @param grows true for the bound up to which new copies may begin, which is lower
   * @param percent the usage of the volume that they must not exceed
   */
  public long copyRoom(long heldBytes, boolean grows, int percent) {
    long free = measure();
    long headroom = free - lowMarkBytes(totalBytes);
    if (percent < 100) {
      headroom = Math.min(headroom, totalBytes / 100 * percent - volume.usedBytes());
    }
    long room =
        grows
            ? Math.min((free + heldBytes) / NEW_COPY_PARTS, (headroom + heldBytes) / 2)
            : Math.min((free + heldBytes) / COPY_PARTS, headroom + heldBytes);
    return Math.max(0, room);
  }

  /**
   * Measures the volume and gives the ballast its size, in the background. Never blocks. A budget
   * writes no ballast before the first call.
   */
  public void maintain() {
    keepsBallast = true;
    sample(() -> {
      measureAll();
      if (ballast != null) {
        resize(ballast);
      }
    });
  }

  private void resize(Ballast ballast) {
    long wantedBytes = unitBytes(totalBytes) / 2;
    long free = freeBytes;
    if (level == Level.OK && free > ROOMY_BYTES) {
      if (free > 2 * ROOMY_BYTES) {
        ballast.shrinkTo(0);
      }
    } else if (free - (wantedBytes - ballast.bytes()) >= floorBytes(Use.BULK)) {
      ballast.growTo(wantedBytes);
    }
  }

  /** Runs a measurement in the background, unless one is running or waits for a hung disk. */
  private void sample(Runnable task) {
    if (isSampling.compareAndSet(false, true)) {
      background.execute(() -> {
        try {
          task.run();
        } catch (StorageException _) {
          measuredNanos = nanoTime.getAsLong(); // the writers report a failing disk
        } finally {
          isSampling.set(false);
        }
      });
    }
  }

  /** Also reads the size of the volume, which can be enlarged while it is mounted. */
  private void measureAll() {
    totalBytes = volume.totalBytes();
    assert floorsFall(Math.max(0, totalBytes)) : "a later step of a write has less room";
    measure();
  }

  private long measure() {
    long free = volume.usableBytes();
    long total = totalBytes;
    var before = level;
    long fullMark = before == Level.FULL ? floorBytes(Use.BULK) : 2 * unitBytes(total);
    long lowMark = before == Level.OK ? lowMarkBytes(total) : okMarkBytes(total);
    freeBytes = free;
    level = free < fullMark ? Level.FULL : free < lowMark ? Level.LOW : Level.OK;
    measuredNanos = nanoTime.getAsLong();
    if (before == Level.FULL && level != Level.FULL && keepsBallast) {
      maintain();
    }
    return free;
  }

  /** Makes the next {@link #open} of the storage folder start afresh. The ballast stays. */
  @Override
  public void close() {
    OPEN.values().remove(this);
  }
}
