package io.sampo.storage.segment;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.Manifest.VectorCount;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link Manifest}. The names of the components, in snake case, are the keys.
 *
 * @param shift absent before format 3, where operation numbers equal WAL positions
 * @param graves the tombstone segments, which are absent in format 1
 */
record ManifestJson(
    long format,
    long operation,
    @Nullable Long shift,
    byte[] replicaState,
    int nextSegment,
    int nextVector,
    List<VectorJson> vectors,
    @Nullable VectorVersions vectorVersions,
    List<byte[]> indexes,
    List<SegmentJson> segments,
    @Nullable List<SegmentJson> graves) {

  /** The current format version. Increment it when older releases cannot read the output. */
  private static final long FORMAT = 4;

  static ManifestJson of(Manifest manifest) {
    var schema = manifest.schema();
    return new ManifestJson(
        FORMAT,
        manifest.operation(),
        manifest.shift(),
        manifest.replicaState(),
        manifest.nextSegment(),
        schema.nextNumber(),
        schema.fields().stream().map(VectorJson::of).toList(),
        schema.versions().equals(VectorVersions.NONE) ? null : schema.versions(),
        manifest.indexes().stream()
            .map(index -> OperationCodec.toBytes(index.operation(), index.stamp(), index.number()))
            .toList(),
        manifest.segments().stream().map(SegmentJson::of).toList(),
        manifest.tombstones().stream().map(SegmentJson::of).toList());
  }

  /** Throws a {@link RuntimeException} if a member is missing or invalid. */
  Manifest toManifest() {
    if (format < 1 || format > FORMAT) {
      throw new IllegalArgumentException("format " + format + " is not known");
    }
    return new Manifest(
        operation,
        format < 3 ? 0 : requireNonNull(shift, "shift"),
        requireNonNull(replicaState, "replica_state"),
        nextSegment,
        new VectorSchema(
            vectors.stream().map(VectorJson::toField).toList(),
            nextVector,
            requireNonNullElse(vectorVersions, VectorVersions.NONE)),
        indexes.stream().map(index -> OperationCodec.read(ByteBuffer.wrap(index))).toList(),
        entries(segments),
        format == 1 ? List.of() : entries(requireNonNull(graves, "graves")));
  }

  private List<SegmentEntry> entries(List<SegmentJson> stored) {
    return stored.stream().map(segment -> segment.toEntry(vectors)).toList();
  }

  record SegmentJson(
      int number,
      boolean sealed,
      boolean sorted,
      List<VectorJson> vectors,
      @Nullable List<VectorCount> vectorCounts,
      @Nullable Boolean modifierChanged,
      @Nullable IndexCheck indexCheck,
      Map<String, FileJson> files) {

    static SegmentJson of(SegmentEntry entry) {
      var files = new LinkedHashMap<String, FileJson>();
      entry.files().extents().forEach((name, extent) -> files.put(name, FileJson.of(extent)));
      return new SegmentJson(
          entry.number(),
          entry.sealed(),
          entry.sorted(),
          entry.vectors().stream().map(VectorJson::of).toList(),
          entry.counts(),
          entry.modifierChanged() ? true : null,
          entry.check(),
          files);
    }

    SegmentEntry toEntry(List<VectorJson> ofShard) {
      var extents = new HashMap<String, FileLengthAndChecksums>();
      files.forEach((name, file) -> extents.put(name, file.toExtent()));
      return new SegmentEntry(
          number,
          sealed,
          sorted,
          vectors.stream().map(VectorJson::toField).toList(),
          new SegmentFiles(extents),
          requireNonNullElse(vectorCounts, List.of()),
          modifierChanged != null
              || vectors.stream().anyMatch(own -> own.hasOtherModifier(ofShard)),
          indexCheck);
    }
  }

  /** A file's length and its checksums, which are unsigned. */
  record FileJson(long length, @Nullable UUID id, List<Long> crc32c) {
    static FileJson of(FileLengthAndChecksums extent) {
      var checksums = extent.blockCrcs().stream().map(Integer::toUnsignedLong).toList();
      return new FileJson(extent.lengthBytes(), extent.id(), checksums);
    }

    FileLengthAndChecksums toExtent() {
      return new FileLengthAndChecksums(length, crc32c.stream().map(Long::intValue).toList(), id);
    }
  }

  /**
   * A vector field, which is sparse if it has no size.
   *
   * @param modifier only the manifests of 0.6.0 and earlier have it
   */
  record VectorJson(
      int number,
      String name,
      @Nullable Integer size,
      @Nullable Distance distance,
      @Nullable Boolean multivector,
      @Nullable Datatype datatype,
      @Nullable String modifier) {

    static VectorJson of(VectorField field) {
      return field.shape() instanceof VectorShape.Dense(var size, var distance, var multi, var type)
          ? new VectorJson(field.number(), field.name(), size, distance, multi, type, null)
          : new VectorJson(field.number(), field.name(), null, null, null, null, null);
    }

    VectorField toField() {
      return new VectorField(
          number,
          requireNonNull(name, "name"),
          size == null
              ? new VectorShape.Sparse()
              : new VectorShape.Dense(
                  size, requireNonNull(distance), requireNonNull(multivector), datatype));
    }

    boolean hasOtherModifier(List<VectorJson> others) {
      return others.stream()
          .anyMatch(other -> other.number == number && !Objects.equals(other.modifier, modifier));
    }
  }
}
