package io.sampo.storage.segment;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.ReadOnlyDisk;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.Manifest.VectorCount;
import io.sampo.storage.segment.SegmentFiles.Layout;
import io.sampo.storage.segment.row.RowMetadataFile;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Validates the files of a segment that is not open: first the lengths and row numbers that
 * determine allocations when it is opened, then its content with a {@link SegmentChecker}. Methods
 * block, and throw {@code Corrupt} on a violation.
 *
 * @param shard the directory of the shard
 */
public record SegmentValidator(
    ReadOnlyDisk disk, Path shard, Manifest manifest, SegmentEntry entry) {

  /** Size of a deletion record: the row and the operation that deleted it. */
  private static final int DELETION_BYTES = 2 * Long.BYTES;

  /** Validates the structure of one segment of a shard. */
  public static void validate(Path shard, Manifest manifest, SegmentEntry entry) {
    try (var disk = new ReadOnlyDisk()) {
      new SegmentValidator(disk, shard, manifest, entry).validate();
    }
  }

  /**
   * Validates the structure. A segment that is not {@linkplain SegmentEntry#isChecked checked} may
   * have the damage that opening its shard repairs.
   */
  public void validate() {
    SegmentChecker.attempt(folder(), this::checkFiles);
    SegmentChecker.attempt(folder(), this::checkContent);
  }

  public void verifyChecksums() {
    verifyChecksums(_ -> true);
  }

  /** Skips the dense vectors, which are most of the bytes and have no structure to check. */
  public void verifyChecksumsExceptVectors() {
    var dense =
        entry.vectors().stream()
            .filter(field -> field.shape() instanceof VectorShape.Dense)
            .map(SegmentFiles::vectors)
            .toList();
    verifyChecksums(name -> !dense.contains(name));
  }

  private void verifyChecksums(Predicate<String> names) {
    entry
        .files()
        .extents()
        .forEach((name, extent) -> {
          if (names.test(name)) {
            checkPresent(name, extent.lengthBytes());
            new SealedFileVerifier(disk, folder().resolve(name), extent).verifyAll();
          }
        });
  }

  /** Opens the segment as sealed, without payload indexes. It counts its vectors itself. */
  public Segment open() {
    var sealed =
        new SegmentEntry(entry.number(), true, entry.sorted(), entry.vectors(), entry.files());
    var layout =
        manifest.tombstones().contains(entry) ? Layout.TOMBSTONES : Layout.points(entry.vectors());
    return Segment.open(place(), sealed, layout);
  }

  /** Returns true if a row was written with per-field timestamps. Cheaper than {@link #open}. */
  public boolean hasFieldTimestamps() {
    var files = place().sealed(entry.files());
    var rows = new RowMetadataFile(files, SegmentFiles.ROWS, entry.vectors().size());
    try (var _ = rows.file()) {
      return IntStream.range(0, rows.rows()).anyMatch(rows::hasFieldTimestamps);
    }
  }

  private Path folder() {
    return SegmentFiles.folder(shard, entry.number());
  }

  private SegmentFiles.SegmentIo place() {
    return SegmentFiles.SegmentIo.offline(disk, folder(), Reservation.UNLIMITED);
  }

  private void checkFiles() {
    entry.files().extents().forEach((name, extent) -> checkPresent(name, extent.lengthBytes()));
    int rows = records(SegmentFiles.ROWS, RowMetadataFile.strideBytes(entry.vectors().size()));
    require(
        entry.sealed()
            || entry.files().extents().keySet().stream().noneMatch(SegmentFiles::isDerived),
        "an appendable segment has index files");
    checkDeletions(rows);
    length(SegmentFiles.PAYLOADS);
    for (var field : entry.vectors()) {
      length(SegmentFiles.vectors(field));
      SegmentChecker.checkLengths(field, rows, this::length);
    }
  }

  private void checkContent() {
    try (var segment = open()) {
      checkCounts(segment.vectorCounts());
      var checker =
          entry.isChecked() ? SegmentChecker.of(segment) : SegmentChecker.beforeRepair(segment);
      checker.checkPoints();
      segment.indexFiles().enableReadAhead();
      segment.indexFiles().validate(PayloadIndexBuilder.schemas(manifest.indexes()));
      checker.checkVectorIndexes();
    }
  }

  private void checkCounts(List<VectorCount> counted) {
    var violation = "the vector counts do not match the rows";
    require(entry.counts().isEmpty() || entry.counts().size() == counted.size(), violation);
    for (int slot = 0; slot < entry.counts().size(); slot++) {
      var stored = entry.counts().get(slot);
      boolean mayCountTwice =
          !entry.isChecked() && entry.vectors().get(slot).shape() instanceof VectorShape.Sparse;
      require(
          stored.equals(counted.get(slot))
              || (mayCountTwice && stored.rows() > counted.get(slot).rows()),
          violation);
    }
  }

  private void checkPresent(String name, long lengthBytes) {
    var file = folder().resolve(name);
    if (!ImmutableFileOperations.isFile(file) || ImmutableFileOperations.size(file) < lengthBytes) {
      throw StorageException.corrupt(file, 0, "the file is missing or too short");
    }
  }

  private long length(String name) {
    require(entry.files().extents().containsKey(name), "the manifest does not list `" + name + "`");
    return entry.files().extent(name).lengthBytes();
  }

  private int records(String name, long recordBytes) {
    return SegmentChecker.records(name, length(name), recordBytes);
  }

  private void checkDeletions(int rows) {
    int count = records(SegmentFiles.DELETED, DELETION_BYTES);
    try (var file = disk.open(folder().resolve(SegmentFiles.DELETED))) {
      var log = file.map(0, length(SegmentFiles.DELETED));
      var deleted = new BitSet();
      for (long i = 0; i < count; i++) {
        long row = log.get(LONG, i * DELETION_BYTES);
        require(
            row >= 0 && row < rows && !deleted.get((int) row),
            "`deleted` lists a row twice, or one that does not exist");
        deleted.set((int) row);
      }
    }
  }
}
