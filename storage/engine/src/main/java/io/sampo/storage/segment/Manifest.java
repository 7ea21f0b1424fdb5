package io.sampo.storage.segment;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.VectorVersions;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commit point of a shard: lists its files as of a flush. Unlisted files are garbage.
 *
 * @param operation the last operation contained
 * @param shift offset of the shard's operation numbers from the replica's WAL positions; a shard
 *     that adopted another's files continues that shard's numbering
 * @param replicaState opaque state stored for the replica
 * @param nextSegment number of the next new segment
 * @param indexes the operation that created each payload index
 * @param segments the point segments, oldest first; the last is appendable
 * @param tombstones the tombstone segments in the same order; empty if nothing was ever deleted
 */
public record Manifest(
    long operation,
    long shift,
    byte[] replicaState,
    int nextSegment,
    VectorSchema schema,
    List<LoggedOperation> indexes,
    List<SegmentEntry> segments,
    List<SegmentEntry> tombstones) {
  public static final String NAME = "manifest.json";

  public Manifest {
    indexes = List.copyOf(indexes);
    segments = List.copyOf(segments);
    tombstones = List.copyOf(tombstones);
  }

  /** Returns the WAL position of the last operation that the flushed files contain. */
  public long logged() {
    return operation - shift;
  }

  /**
   * Returns a copy of this manifest for a snapshot. It omits the offset between WAL positions and
   * operation numbers, which applies only to this replica.
   */
  public Manifest frozen() {
    return new Manifest(
        operation, 0, replicaState, nextSegment, schema, indexes, segments, tombstones);
  }

  /**
   * Returns a copy for a collection with other versions, or with the same at another time. The
   * vectors count as that collection's vectors of the same names.
   */
  public Manifest withVersions(VectorVersions versions) {
    return new Manifest(
        operation,
        shift,
        replicaState,
        nextSegment,
        schema.withVersions(versions),
        indexes,
        segments,
        tombstones);
  }

  public Manifest withReplicaState(byte[] state) {
    return new Manifest(
        operation, shift, state, nextSegment, schema, indexes, segments, tombstones);
  }

  /** Returns a copy in which one segment lists other files. */
  public Manifest withFiles(int segment, SegmentFiles files) {
    return map(entry -> entry.number == segment ? entry.with(segment, files) : entry);
  }

  /** Returns a copy with another entry in place of a point segment. It may have a new number. */
  public Manifest replacing(int segment, SegmentEntry other) {
    return new Manifest(
        operation,
        shift,
        replicaState,
        Math.max(nextSegment, other.number + 1),
        schema,
        indexes,
        segments.stream().map(entry -> entry.number == segment ? other : entry).toList(),
        tombstones);
  }

  /** Returns true if {@linkplain SegmentEntry#isChecked all segments are checked}. */
  public boolean isChecked() {
    return allSegments().stream().allMatch(SegmentEntry::isChecked);
  }

  /** Returns true if the files may hold deleted or overwritten points, payloads or vectors. */
  public boolean hasDeletedData() {
    return allSegments().stream().anyMatch(this::hasDeletedData);
  }

  /**
   * Returns true if a segment may hold payloads or vectors that no client can read. A tombstone has
   * those that were written to a point that does not exist.
   */
  public boolean hasHiddenData(SegmentEntry entry) {
    return tombstones.contains(entry)
        ? entry.files.extent(SegmentFiles.PAYLOADS).lengthBytes() > 0
        : hasDeletedData(entry);
  }

  private boolean hasDeletedData(SegmentEntry entry) {
    return entry.files.extent(SegmentFiles.ROWS).lengthBytes() > 0
        && (entry.files.hasLoggedChanges() || !schema.hasAll(entry.vectors));
  }

  /** Returns a copy in which each segment's entry is replaced. */
  public Manifest map(UnaryOperator<SegmentEntry> change) {
    return new Manifest(
        operation,
        shift,
        replicaState,
        nextSegment,
        schema,
        indexes,
        segments.stream().map(change).toList(),
        tombstones.stream().map(change).toList());
  }

  /** Returns the point segments followed by the tombstone segments. */
  public List<SegmentEntry> allSegments() {
    var all = new ArrayList<>(segments);
    all.addAll(tombstones);
    return all;
  }

  /** Returns a verifier for each listed file of the shard in this directory. */
  public Stream<SealedFileVerifier> verifiers(Disk disk, Path shard) {
    var verifiers = Stream.<SealedFileVerifier>builder();
    for (var segment : allSegments()) {
      var folder = SegmentFiles.folder(shard, segment.number);
      segment
          .files
          .extents()
          .forEach((name, extent) ->
              verifiers.add(new SealedFileVerifier(disk, folder.resolve(name), extent)));
    }
    return verifiers.build();
  }

  /**
   * The manifest entry of one segment.
   *
   * @param sorted true if the rows are sorted by id
   * @param vectors the vector fields in slot order
   * @param counts the vector count of each slot; empty if the rows have to be counted
   * @param modifierChanged true if 0.2.0 or 0.3.0 created the segment before the modifier of one of
   *     its sparse vectors changed
   * @param check the result of checking its vector indexes, or {@code null} if that is yet to be
   *     done
   */
  public record SegmentEntry(
      int number,
      boolean sealed,
      boolean sorted,
      List<VectorField> vectors,
      SegmentFiles files,
      List<VectorCount> counts,
      boolean modifierChanged,
      @Nullable IndexCheck check) {
    public SegmentEntry {
      counts = List.copyOf(counts);
      vectors = List.copyOf(vectors);
    }

    public SegmentEntry(
        int number, boolean sealed, boolean sorted, List<VectorField> vectors, SegmentFiles files) {
      this(number, sealed, sorted, vectors, files, List.of(), false, null);
    }

    public SegmentEntry with(int newNumber, SegmentFiles newFiles) {
      return new SegmentEntry(
          newNumber, sealed, sorted, vectors, newFiles, counts, modifierChanged, check);
    }

    /**
     * Returns true if the files have passed the {@link SegmentChecker}. They get their ids only
     * then, and earlier releases drop the ids when they write a manifest.
     */
    public boolean isChecked() {
      return files.extents().values().stream().allMatch(extent -> extent.id() != null);
    }
  }

  /**
   * How many rows of a segment have a named vector, including deleted rows.
   *
   * @param firstMissing the first row without it, or {@link Integer#MAX_VALUE}
   */
  public record VectorCount(int rows, int firstMissing) {}
}
