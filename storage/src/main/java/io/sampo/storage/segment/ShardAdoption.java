package io.sampo.storage.segment;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WholeFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.IntUnaryOperator;

/** Gives a shard the frozen files of another one, with all indexes, in the place of its own. */
public final class ShardAdoption {
  private static final Disk DISK = LocalDisk.INSTANCE;

  private ShardAdoption() {}

  /**
   * The next {@linkplain SegmentedShard#open opening} finds the other's data. A crash leaves the
   * shard with the old data or with the new ones.
   *
   * @param folder of a shard that is closed
   * @param frozen of the other one, validated by {@link ShardCheck}; not needed any more afterwards
   * @param replicaState what is to be kept, from what the shard keeps and what the other one kept
   * @throws StorageException where a file cannot be read or written; then nothing has changed
   */
  public static void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState) {
    var file = folder.resolve(Manifest.NAME);
    var own = ManifestCodec.decode(file, DISK.read(file));
    var from = frozen.resolve(Manifest.NAME);
    var other = ManifestCodec.decodeCopy(from, DISK.read(from));
    // Dense numbers: adding the other's to its own would double them with every restore.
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
            replicaState.apply(own.replicaState(), other.replicaState()),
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
    DISK.replace(file, ManifestCodec.encode(adopted));
  }

  /**
   * Whether frozen files tell which operations are in them, as whoever adopts them must know; those
   * of the first snapshots do not.
   */
  public static boolean isComplete(Path frozen) {
    var file = frozen.resolve(Manifest.NAME);
    return ManifestCodec.decode(file, DISK.read(file)).replicaState().length > 0;
  }

  private static List<Manifest.SegmentEntry> renumbered(
      List<Manifest.SegmentEntry> segments, IntUnaryOperator renumber) {
    var renumbered = new ArrayList<Manifest.SegmentEntry>();
    for (var segment : segments) {
      renumbered.add(
          new Manifest.SegmentEntry(
              renumber.applyAsInt(segment.number()),
              segment.sealed(),
              segment.sorted(),
              segment.vectors(),
              segment.files()));
    }
    return renumbered;
  }

  private static void link(Path from, Path to, SegmentFiles files) {
    DISK.delete(to); // of an adoption that a crash has ended
    DISK.createFolder(to);
    for (var name : files.extents().keySet()) {
      WholeFiles.link(from.resolve(name), to.resolve(name));
      try (var linked = DISK.open(to.resolve(name))) {
        linked.force();
      }
    }
    DISK.forceFolder(to);
  }
}
