package io.sampo.storage.engine;

import static io.sampo.storage.segment.ManifestValidator.require;

import io.sampo.storage.index.graph.GraphValidator;
import io.sampo.storage.index.sparse.PostingsValidator;
import io.sampo.storage.index.sparse.WeightEncoding;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.payload.CborValidator;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.FieldWriteTimestamps;
import io.sampo.storage.segment.GraphIndexedFieldStorage;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.RowMetadataFile;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentFiles.Layout;
import io.sampo.storage.segment.SegmentIndexFiles;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.StoredPayload;
import io.sampo.storage.segment.VectorField;
import io.sampo.storage.segment.VectorSchema;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;

/**
 * Validates one segment for {@link ValidatedShardSnapshot}: first the lengths and row numbers that
 * determine allocations when it is opened, then the content of the open segment.
 */
record SegmentValidator(
    Path folder,
    SegmentEntry entry,
    Layout layout,
    VectorSchema schema,
    Map<JsonPath, FieldSchema> indexes) {
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Size of one sparse entry: a dimension index and its weight. */
  private static final int SPARSE_WEIGHT_BYTES = Integer.BYTES + Float.BYTES;

  /** Size of a deletion record: the row and the operation that deleted it. */
  private static final int DELETION_BYTES = 2 * Long.BYTES;

  void run() {
    entry.files().extents().forEach((name, extent) -> checkPresent(name, extent.lengthBytes()));
    int rows = records(SegmentFiles.ROWS, RowMetadataFile.strideBytes(layout.slots().size()));
    require(
        entry.sealed()
            || entry.files().extents().keySet().stream().noneMatch(SegmentIndexFiles::isIndexFile),
        "an appendable segment has index files");
    checkDeletions(rows);
    length(SegmentFiles.PAYLOADS);
    layout.slots().forEach(field -> checkVectors(field, rows));
    entry.files().extents().forEach(this::checkChecksums);
    var segment = open();
    try {
      require(
          entry.counts().isEmpty() || entry.counts().equals(segment.vectorCounts()),
          "the vector counts do not match the rows");
      for (int row = 0; row < rows; row++) {
        checkRow(segment, row);
      }
      var updated = segment.updates().current();
      for (int update = 0; update < updated.count(); update++) {
        checkPayload(updated.ofUpdate(update), segment.rows().stamp(updated.targetOf(update)));
      }
      segment.indexFiles().validate(indexes);
      for (int slot = 0; slot < layout.slots().size(); slot++) {
        if (segment.vectors(slot) instanceof GraphIndexedFieldStorage linked) {
          require(
              linked.graphs.all().stream().allMatch(GraphValidator::isValid),
              "a graph links to rows that do not exist");
        }
      }
    } finally {
      segment.close();
    }
  }

  /** Opens the segment as sealed, so its files do not grow, and without payload indexes. */
  private Segment open() {
    var place =
        new SegmentFiles.SegmentIo(
            LocalDisk.INSTANCE,
            folder,
            EngineSettings.DEFAULT_VECTOR_CHUNK_BYTES,
            new ShardIoUsageMeter());
    var sealed =
        new SegmentEntry(entry.number(), true, entry.sorted(), entry.vectors(), entry.files());
    return Segment.open(place, sealed, layout);
  }

  private void checkPresent(String name, long lengthBytes) {
    var file = folder.resolve(name);
    if (!ImmutableFileOperations.isFile(file) || ImmutableFileOperations.size(file) < lengthBytes) {
      throw ValidatedShardSnapshot.corrupt(file, "the file is missing or too short");
    }
  }

  private void checkChecksums(String name, FileLengthAndChecksums extent) {
    new SealedFileVerifier(LocalDisk.INSTANCE, folder.resolve(name), extent)
        .verifyOnce(0, extent.lengthBytes());
  }

  private boolean has(String name) {
    return entry.files().extents().containsKey(name);
  }

  private long length(String name) {
    require(has(name), "the manifest does not list `" + name + "`");
    return entry.files().extent(name).lengthBytes();
  }

  private MemorySegment map(String name) {
    return ImmutableFileOperations.map(folder.resolve(name), length(name));
  }

  private int records(String name, long recordBytes) {
    require(length(name) % recordBytes == 0, "`" + name + "` ends within a record");
    return Math.toIntExact(length(name) / recordBytes);
  }

  private void checkCount(String name, long recordBytes, int rows) {
    int records = records(name, recordBytes);
    require(records == rows, "`%s` has %d records for %d rows".formatted(name, records, rows));
  }

  private void checkDeletions(int rows) {
    int count = records(SegmentFiles.DELETED, DELETION_BYTES);
    var log = map(SegmentFiles.DELETED);
    var deleted = new BitSet();
    for (long i = 0; i < count; i++) {
      long row = log.get(LONG, i * DELETION_BYTES);
      require(
          row >= 0 && row < rows && !deleted.get((int) row),
          "`deleted` lists a row twice, or one that does not exist");
      deleted.set((int) row);
    }
  }

  private void checkVectors(VectorField field, int rows) {
    require(
        entry.sealed()
            || !(entry.files().graphFile(SegmentFiles.graph(field)).isPresent()
                || entry.files().graphFile(SegmentFiles.groups(field)).isPresent()
                || entry.files().postingsEncoding(field).isPresent()),
        "an appendable segment has a vector index");
    if (field.isPlain()) {
      checkCount(SegmentFiles.vectors(field), field.encoding().bytes(field.size()), rows);
    } else if (field.shape() instanceof VectorShape.Sparse) {
      checkEnds(field, SPARSE_WEIGHT_BYTES, rows);
      entry
          .files()
          .postingsEncoding(field)
          .ifPresent(encoding -> checkPostings(field, encoding, rows));
    } else {
      checkEnds(field, field.encoding().bytes(field.size()), rows);
      if (has(SegmentFiles.means(field))) {
        checkCount(SegmentFiles.means(field), (long) field.size() * Float.BYTES, rows);
      }
    }
  }

  private void checkPostings(VectorField field, WeightEncoding encoding, int rows) {
    var name = SegmentFiles.postings(field, encoding);
    require(
        PostingsValidator.isValid(map(name), rows, encoding),
        "`" + name + "` does not match the rows");
  }

  private void checkEnds(VectorField field, long unitBytes, int rows) {
    var name = SegmentFiles.ends(field);
    checkCount(name, Long.BYTES, rows);
    var violation = "`%s` does not match `%s`".formatted(name, SegmentFiles.vectors(field));
    var ends = map(name);
    long previous = 0;
    for (int row = 0; row < rows; row++) {
      long end = ends.getAtIndex(LONG, row);
      require(end >= previous && end % unitBytes == 0, violation);
      previous = end;
    }
    require(previous == length(SegmentFiles.vectors(field)), violation);
  }

  private void checkRow(Segment segment, int row) {
    var rows = segment.rows();
    require(
        !entry.sorted() || row == 0 || rows.compareIds(row - 1, rows, row) <= 0,
        "the rows of a sorted segment are out of order");
    checkPayload(segment.originalPayload(row), rows.stamp(row));
  }

  private void checkPayload(StoredPayload stored, Stamp existence) {
    int length = stored.length();
    if (length == 0) {
      return;
    }
    long offset = stored.offsetBytes();
    long room = stored.file().file().lengthBytes() - length;
    require(offset >= 0 && offset < room, "a row points beyond the end of `payloads`");
    var bytes = stored.file().read(offset, length);
    int end = CborValidator.objectEnd(bytes);
    require(end > 0 && (end < length) == stored.hasFieldTimestamps(), "a payload is malformed");
    if (end < length) {
      FieldWriteTimestamps.decode(
          existence, !layout.tombstones(), Arrays.copyOfRange(bytes, end, length), schema);
    }
  }
}
