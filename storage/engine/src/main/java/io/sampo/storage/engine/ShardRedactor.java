package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ReadOnlyDisk;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.payload.LatestDatetimeReader;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentValidator;
import io.sampo.storage.segment.write.DeletedKeys;
import io.sampo.storage.segment.write.SegmentRedactor;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Leaves out of a snapshot what a shard stores but no client can read. Segments with such data are
 * copied by the {@link SegmentRedactor}, and the others stay as they are. Methods block.
 *
 * @param folder the shard's pinned files, which are not changed
 * @param expiry selects the points that have expired, but may not be deleted yet
 * @param owned selects the shard's points, if it also stores those of other shards
 */
public record ShardRedactor(
    Path folder,
    Manifest manifest,
    Optional<ExpiryCutoff> expiry,
    Optional<Predicate<PointId>> owned) {

  /**
   * Writes the files that must differ to the shard directory {@code into}, and returns a manifest
   * that lists them with the others.
   *
   * @param known the keys of the files that the receiver has. If it lacks only a segment's list of
   *     deleted rows, it is spared a copy of the rest.
   */
  public Manifest redact(Set<String> known, Path into, Reservation memory) {
    var wanted =
        ShardSnapshotFileEntry.of(manifest, ShardSnapshotFileEntry.Keys.BY_ID).stream()
            .filter(
                file -> !known.contains(file.key()) && !file.name().equals(SegmentFiles.DELETED))
            .map(file -> folder.resolve(file.path()).getParent())
            .collect(Collectors.toSet());
    return manifest.map(entry ->
        wanted.contains(SegmentFiles.folder(folder, entry.number()))
            ? redact(entry, into, memory)
            : entry);
  }

  private SegmentEntry redact(SegmentEntry entry, Path into, Reservation memory) {
    boolean isOfPoints = manifest.segments().contains(entry);
    boolean isDue = hasHiddenData(folder, manifest, entry);
    if (!isDue && !(isOfPoints && (expiry.isPresent() || owned.isPresent()))) {
      return entry;
    }
    try (var disk = new ReadOnlyDisk();
        var source = new SegmentValidator(disk, folder, manifest, entry).open()) {
      var hidden = isOfPoints ? findHidden(source) : new int[0];
      return isDue || hidden.length > 0 ? copy(source, entry, hidden, into, memory) : entry;
    }
  }

  /** Returns true if a segment of a shard that is not open holds data that no client can read. */
  public static boolean hasHiddenData(Path folder, Manifest manifest, SegmentEntry entry) {
    if (manifest.hasHiddenData(entry)) {
      return true;
    }
    try (var disk = new ReadOnlyDisk()) {
      var files = new SegmentValidator(disk, folder, manifest, entry);
      if (!files.hasFieldTimestamps()) {
        return false;
      }
      try (var segment = files.open()) {
        return DeletedKeys.all(manifest.schema())
            .areIn(segment.updates().current(), segment.rowCount());
      }
    }
  }

  /** Returns the rows that are not deleted, but that reads do not show. */
  private int[] findHidden(Segment segment) {
    var tally = segment.place().usage().tally();
    var payloads = segment.updates().current();
    IntPredicate isHidden = row -> owned.isPresent() && !owned.get().test(segment.rows().id(row));
    if (expiry.isPresent()) {
      var datetimes = new LatestDatetimeReader(expiry.get().field());
      long micros = expiry.get().epochMicros();
      isHidden =
          isHidden.or(row -> datetimes.read(payloads.of(row).read(tally).payload()) <= micros);
    }
    return IntStream.range(0, segment.rowCount())
        .filter(row -> segment.deleted().deletedBy(row) == 0)
        .filter(isHidden)
        .toArray();
  }

  private SegmentEntry copy(
      Segment source, SegmentEntry entry, int[] hidden, Path into, Reservation memory) {
    source.files().values().forEach(AppendFile::verify); // the copy gets new checksums
    LocalDisk.INSTANCE.createFolder(into);
    var place =
        SegmentFiles.SegmentIo.offline(
            LocalDisk.INSTANCE, SegmentFiles.folder(into, entry.number()), memory);
    DiskBudget.meterBulk(place.folder()).accept(source.diskBytes());
    var fields =
        entry.vectors().stream().filter(field -> manifest.schema().hasAll(List.of(field))).toList();
    var layout = new SegmentFiles.Layout(fields, source.layout().tombstones());
    var copy = Segment.create(entry.number(), place, layout);
    try {
      var deleted = source.deleted();
      for (int i = 0; i < deleted.count(); i++) {
        copy.deleted().end(deleted.deletedRow(i), deleted.deletingOperation(i));
      }
      for (int row : hidden) {
        copy.deleted().end(row, manifest.operation());
      }
      copy.deleted().write();
      return SegmentRedactor.run(source, entry, manifest.schema(), copy);
    } finally {
      copy.close();
      LocalDisk.INSTANCE.detach(place.folder()).unmap();
    }
  }
}
