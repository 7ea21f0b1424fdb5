package io.sampo.storage.segment;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validates a manifest from a snapshot or another node, without reading the files that it lists. A
 * violation throws {@link IllegalArgumentException}.
 */
public final class ManifestValidator {
  /** A file name without directories, valid on every file system and in every locale. */
  private static final Pattern FILE_NAME = Pattern.compile("[a-z][a-z0-9-]{0,63}");

  /** Highest operation number accepted, low enough that later ones cannot overflow. */
  private static final long MAX_OPERATION = Long.MAX_VALUE / 2;

  private ManifestValidator() {}

  static void check(Manifest manifest) {
    require(
        manifest.operation() >= 0 && manifest.operation() <= MAX_OPERATION,
        "the operation number is out of range");
    manifest.indexes().forEach(PayloadIndexBuilder::creation);
    var schema = manifest.schema();
    checkVectors(schema.fields(), schema);
    require(
        schema.fields().stream().map(VectorField::name).distinct().count()
            == schema.fields().size(),
        "two vectors have the same name");
    var numbers = new HashSet<>(List.of(manifest.nextSegment()));
    for (var segment : manifest.allSegments()) {
      require(numbers.add(segment.number()), "segment number " + segment.number() + " is reused");
      checkVectors(segment.vectors(), schema);
      for (var name : segment.files().extents().keySet()) {
        require(FILE_NAME.matcher(name).matches(), "`" + name + "` is not a valid file name");
      }
    }
    for (var group : List.of(manifest.segments(), manifest.tombstones())) {
      require(
          group.stream().filter(segment -> !segment.sealed()).count() <= 1,
          "several segments are appendable");
    }
    require(
        manifest.tombstones().stream().allMatch(segment -> segment.vectors().isEmpty()),
        "a segment of tombstones has vectors");
  }

  private static void checkVectors(List<VectorField> fields, VectorSchema schema) {
    var numbers = new HashSet<Integer>();
    for (var field : fields) {
      var subject = "vector `" + field.name() + "` ";
      require(
          field.number() >= 0
              && field.number() < schema.nextNumber()
              && numbers.add(field.number()),
          subject + "has an invalid number");
      require(
          field.shape() instanceof VectorShape.Sparse
              || (field.size() >= 1 && field.size() <= VectorParams.MAX_SIZE),
          subject + "has " + field.size() + " dimensions");
      var current = schema.find(field.number());
      require(
          current == null || current.shape().equals(field.shape()),
          subject + "has two different definitions");
    }
  }
}
