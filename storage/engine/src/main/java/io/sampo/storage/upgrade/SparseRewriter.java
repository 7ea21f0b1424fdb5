package io.sampo.storage.upgrade;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.Manifest.SegmentEntry;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.row.RowMetadataFile;
import io.sampo.storage.segment.write.WritableSegmentSet.Location;
import io.sampo.storage.upgrade.SparseDamageFinder.Finding;
import io.sampo.storage.vector.VariableLengthRows;
import java.util.HashMap;
import java.util.Map;

/**
 * Copies a segment with the findings of a {@link SparseDamageFinder} applied. Rows keep their
 * numbers, so all files but the rows and the damaged vectors are hard-linked.
 *
 * @param findings the damaged rows of each vector that the segment has
 */
record SparseRewriter(
    Segment source, Map<VectorField, Map<Location, Finding>> findings, SegmentIo target) {
  private static final long BATCH_BYTES = 4L << 20;

  /** Writes the copy durably, and returns its files. */
  SegmentFiles run(SegmentEntry entry) {
    var disk = target.disk();
    disk.delete(target.folder());
    disk.createFolder(target.folder());
    var written = new HashMap<String, AppendFile>();
    try {
      copyRows(written);
      findings.keySet().forEach(field -> copyVectors(field, written));
      written.values().forEach(AppendFile::force);
    } finally {
      written.values().forEach(AppendFile::close);
    }
    var extents = new HashMap<>(entry.files().extents());
    for (var field : findings.keySet()) {
      source.vectors(source.layout().slot(field)).indexFiles().keySet().forEach(extents::remove);
    }
    extents.keySet().stream().filter(name -> !written.containsKey(name)).forEach(this::link);
    extents.putAll(SegmentFiles.of(written).extents());
    disk.forceFolder(target.folder());
    return new SegmentFiles(extents);
  }

  private void link(String name) {
    ImmutableFileOperations.link(source.place().file(name), target.file(name));
    try (var linked = target.disk().open(target.file(name))) {
      linked.force();
    }
  }

  private void copyRows(Map<String, AppendFile> written) {
    var from = source.rows();
    var to = new RowMetadataFile(target::create, SegmentFiles.ROWS, source.layout().slots().size());
    written.put(SegmentFiles.ROWS, to.file());
    var batch = new WriteBuffer(4 << 10);
    for (int row = 0; row < source.rowCount(); row++) {
      to.put(
          batch,
          from.id(row),
          from.operation(row),
          from.stamp(row),
          from.payloadOffset(row),
          from.payloadLength(row),
          from.hasFieldTimestamps(row),
          flags(row));
      appendIfDue(batch, to.file(), row);
    }
  }

  private long[] flags(int row) {
    var flags = source.rows().flags(row);
    findings.forEach((field, rows) -> {
      var finding = rows.get(new Location(source, row));
      if (finding != null && finding.entries() < 0) {
        RowMetadataFile.clearVector(flags, source.layout().slot(field));
      }
    });
    return flags;
  }

  private void copyVectors(VectorField field, Map<String, AppendFile> written) {
    var from = source.vectors(source.layout().slot(field));
    VariableLengthRows to = SegmentFiles.variableRows(target, target::create, field);
    written.putAll(SegmentFiles.of(field, to));
    var content = new WriteBuffer(4 << 10);
    var ends = new WriteBuffer(4 << 10);
    for (int row = 0; row < source.rowCount(); row++) {
      var stored = (VectorValue.Sparse) from.get(row);
      var finding = findings.getOrDefault(field, Map.of()).get(new Location(source, row));
      var value = finding == null ? stored : finding.apply(stored);
      if (value != null) {
        from.encode(value, content);
      }
      ends.putLong(to.content().lengthBytes() + content.position());
      appendIfDue(content, to.content(), row);
      appendIfDue(ends, to.ends(), row);
    }
  }

  private void appendIfDue(WriteBuffer batch, AppendFile file, int row) {
    if (batch.position() >= BATCH_BYTES || row == source.rowCount() - 1) {
      batch.drainTo(file);
    }
  }
}
