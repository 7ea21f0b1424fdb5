package io.sampo.storage.salvage;

import io.sampo.storage.io.Disk;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.InstallMarker;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.segment.row.RowMetadataFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The segments and vectors of a damaged shard: from its manifest, or else from its directory.
 *
 * @param isListed false if the manifest is lost. The one that stands in has no files and no state
 * @param knowsVectors false if a vector's files may have been taken for those of another
 */
public record Inventory(Manifest manifest, boolean isListed, boolean knowsVectors) {
  private static final Pattern SEGMENT = Pattern.compile("segment-(\\d{1,9})");
  private static final Pattern VECTORS = Pattern.compile("vectors-(\\d{1,9})");

  /** Reads a shard's manifest, even with a flipped bit. Returns empty if it is lost. */
  public static Optional<Manifest> readManifest(Disk disk, Path shard) {
    var path = shard.resolve(Manifest.NAME);
    try (var file = new DamagedFile(disk, path)) {
      var content = file.bytes(0, Math.toIntExact(file.sizeBytes()));
      return ManifestCodec.decodeDamaged(path, content, BitFlips::correct);
    }
  }

  /** Returns a number above those of the segments that a shard has, or that its manifest lists. */
  public static int nextSegment(Disk disk, Path shard) {
    return numbers(disk, shard, SEGMENT).stream()
        .map(number -> number + 1)
        .reduce(readManifest(disk, shard).map(Manifest::nextSegment).orElse(0), Math::max);
  }

  static Inventory of(Disk disk, Path shard, ShardSchema schema) {
    return readManifest(disk, shard)
        .map(manifest -> new Inventory(manifest, true, true))
        .orElseGet(() -> infer(disk, shard, schema));
  }

  /** A segment without vector files holds tombstones. */
  private static Inventory infer(Disk disk, Path shard, ShardSchema schema) {
    var slots = new TreeMap<Integer, List<Integer>>();
    for (int segment : numbers(disk, shard, SEGMENT)) {
      slots.put(segment, numbers(disk, SegmentFiles.folder(shard, segment), VECTORS));
    }
    slots.tailMap(InstallMarker.firstNewSegment(disk, shard)).clear();
    var newest =
        slots.reversed().values().stream()
            .filter(used -> !used.isEmpty())
            .findFirst()
            .orElse(List.of());
    var vectors = numbered(schema, newest);
    boolean knowsVectors = isUnambiguous(vectors);
    var points = new ArrayList<Manifest.SegmentEntry>();
    var tombstones = new ArrayList<Manifest.SegmentEntry>();
    for (var segment : slots.entrySet()) {
      var fields = segment.getValue().stream().map(number -> field(vectors, number)).toList();
      knowsVectors &=
          vectors.hasAll(fields)
              && fits(disk, SegmentFiles.folder(shard, segment.getKey()), fields);
      (fields.isEmpty() && !vectors.fields().isEmpty() ? tombstones : points)
          .add(
              new Manifest.SegmentEntry(
                  segment.getKey(), false, false, fields, new SegmentFiles(Map.of())));
    }
    return new Inventory(
        new Manifest(0, 0, new byte[0], 0, vectors, List.of(), points, tombstones),
        false,
        knowsVectors);
  }

  /** Gives the vectors the numbers that the newest segment uses, in the order of their creation. */
  private static VectorSchema numbered(ShardSchema schema, List<Integer> used) {
    var oldestFirst = new ArrayList<>(VectorField.of(schema.vectors()));
    oldestFirst.sort(Comparator.comparingLong(field -> schema.versions().createdAt(field.name())));
    var fields = new ArrayList<VectorField>();
    for (var field : oldestFirst) {
      int number = used.size() == oldestFirst.size() ? used.get(fields.size()) : fields.size();
      fields.add(new VectorField(number, field.name(), field.shape()));
    }
    return VectorSchema.of(fields).withVersions(schema.versions());
  }

  /** A deleted vector still takes a slot, but is not read. */
  private static VectorField field(VectorSchema vectors, int number) {
    return Objects.requireNonNullElse(
        vectors.find(number), new VectorField(number, "", new VectorShape.Sparse()));
  }

  /** A restore keeps the numbers of another collection, so only the files' sizes confirm them. */
  private static boolean isUnambiguous(VectorSchema vectors) {
    var forms =
        vectors.fields().stream()
            .map(field -> List.of(field.isPlain(), field.encoding().bytes(field.size())))
            .collect(Collectors.toSet());
    return vectors.versions().lastDrop() == 0
        && !forms.isEmpty()
        && forms.size() == vectors.fields().size();
  }

  private static boolean fits(Disk disk, Path segment, List<VectorField> fields) {
    long rows =
        Math.ceilDiv(
            usedBytes(disk, segment.resolve(SegmentFiles.ROWS)),
            RowMetadataFile.strideBytes(fields.size()));
    return fields.stream()
        .allMatch(field ->
            disk.exists(segment.resolve(SegmentFiles.ends(field)))
                ? !field.isPlain()
                : field.isPlain()
                    && usedBytes(disk, segment.resolve(SegmentFiles.vectors(field)))
                        <= rows * field.encoding().bytes(field.size()));
  }

  private static long usedBytes(Disk disk, Path path) {
    try (var file = new DamagedFile(disk, path)) {
      return file.usedBytes();
    }
  }

  private static List<Integer> numbers(Disk disk, Path folder, Pattern names) {
    return disk.listIfExists(folder).stream()
        .map(names::matcher)
        .filter(Matcher::matches)
        .map(name -> Integer.valueOf(name.group(1)))
        .sorted()
        .toList();
  }
}
