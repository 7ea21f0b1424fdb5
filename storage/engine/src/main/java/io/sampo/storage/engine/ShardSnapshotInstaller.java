package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.InstallMarker;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;

/** Replaces a shard's data with the files of another shard's snapshot, including its indexes. */
public final class ShardSnapshotInstaller {
  private static final Disk DISK = LocalDisk.INSTANCE;

  private ShardSnapshotInstaller() {}

  /**
   * Installs the snapshot for the next {@linkplain SegmentedShard#open open}. Atomic: after a crash
   * the shard has either the old or the new data.
   *
   * @param folder directory of the shard, which must be closed
   * @param frozen the snapshot directory, validated by {@link ShardSnapshotValidator}. The shard
   *     takes its files over, and the directory is deleted
   * @param replicaState combines the shard's own replica state with the snapshot's
   * @throws StorageException on an I/O error, which leaves the shard unchanged
   */
  public static void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState) {
    var own = new ManifestFile(DISK, folder).read();
    install(
        folder,
        frozen,
        new Position(own.operation(), own.logged(), own.nextSegment()),
        other -> replicaState.apply(own.replicaState(), other));
    discard(frozen);
  }

  /**
   * Does the same for a damaged shard, whose manifest it does not read.
   *
   * @param logged the WAL position that the new files and their replica state stand for
   * @param nextSegment a number above those of all old segments
   */
  public static void replace(Path folder, Path built, long logged, int nextSegment) {
    rewind(folder, built, logged, nextSegment, state -> state);
    discard(built);
    DISK.delete(folder.resolve(ShardIntegrityChecker.MARKER));
  }

  /** As {@link #replace}, but keeps the new files' folder, and adjusts their replica state. */
  public static void rewind(
      Path folder, Path frozen, long logged, int nextSegment, UnaryOperator<byte[]> replicaState) {
    DISK.createFolder(folder);
    InstallMarker.create(DISK, folder, nextSegment);
    install(folder, frozen, new Position(logged, logged, nextSegment), replicaState);
  }

  /** Where the numbers of a shard's operations, WAL events and segments continue. */
  private record Position(long operation, long logged, int nextSegment) {}

  private static void install(
      Path folder, Path frozen, Position own, UnaryOperator<byte[]> replicaState) {
    var from = frozen.resolve(Manifest.NAME);
    var other = ManifestCodec.decodeCopy(from, DISK.read(from));
    // Give the snapshot's segments consecutive new ids. Adding an offset to their old ids would
    // double the ids with every restore.
    var numbers = new HashMap<Integer, Integer>();
    other.allSegments().stream()
        .map(Manifest.SegmentEntry::number)
        .sorted()
        .forEach(number -> numbers.put(number, own.nextSegment() + numbers.size()));
    IntUnaryOperator renumber = number -> Objects.requireNonNull(numbers.get(number));
    long operation = Math.max(own.operation(), other.operation());
    var adopted =
        new Manifest(
            operation,
            operation - own.logged(),
            replicaState.apply(other.replicaState()),
            own.nextSegment() + numbers.size(),
            other.schema(),
            other.indexes(),
            renumbered(other.segments(), renumber),
            renumbered(other.tombstones(), renumber));
    for (var segment : other.allSegments()) {
      link(
          SegmentFiles.folder(frozen, segment.number()),
          SegmentFiles.folder(folder, renumber.applyAsInt(segment.number())),
          segment.files());
    }
    new ManifestFile(DISK, folder).write(adopted);
  }

  private static void discard(Path frozen) {
    try {
      DISK.delete(frozen);
    } catch (StorageException _) {
      // The shard then copies the files that it appends to when it opens them.
    }
  }

  /**
   * Returns true if the snapshot has the replication state (which operations it contains) that is
   * needed to install it. Snapshots of the first release lack it.
   */
  public static boolean isComplete(Path frozen) {
    return new ManifestFile(DISK, frozen).read().replicaState().length > 0;
  }

  private static List<Manifest.SegmentEntry> renumbered(
      List<Manifest.SegmentEntry> segments, IntUnaryOperator renumber) {
    return segments.stream()
        .map(segment -> segment.with(renumber.applyAsInt(segment.number()), segment.files()))
        .toList();
  }

  private static void link(Path from, Path to, SegmentFiles files) {
    DISK.delete(to); // left over if an earlier snapshot installation crashed
    DISK.createFolder(to);
    for (var name : files.extents().keySet()) {
      ImmutableFileOperations.link(from.resolve(name), to.resolve(name));
      try (var linked = DISK.open(to.resolve(name))) {
        linked.force();
      }
    }
    DISK.forceFolder(to);
  }
}
