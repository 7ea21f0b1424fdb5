package io.sampo.storage.segment.write;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.SectorChecksums;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.PointInTimePayloadReader;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.row.PayloadFile;
import java.util.HashMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Compacts a sealed segment by applying its payload updates to a new segment with the same row
 * numbers. Only row metadata and payloads are rewritten. The files of vectors, vector indexes and
 * the id index are hard-linked and keep their checksums.
 */
public final class PayloadCompaction {
  private static final long BATCH_BYTES = 4L << 20;

  private PayloadCompaction() {}

  /**
   * Copies a segment with its payload updates applied. The copy is sealed; the caller must still
   * add its deletions and payload indexes.
   *
   * @param operation rows that were deleted up to this operation lose their payloads
   * @param empty a new segment with the source's layout, which the result replaces
   * @throws CancellationException if cancelled, which is checked per batch
   */
  public static Segment run(
      PointInTimePayloadReader versions,
      long operation,
      DeletedKeys purgedKeys,
      Segment empty,
      BooleanSupplier cancelled,
      UsageCounter tally) {
    var source = versions.segment();
    copyRows(versions, operation, purgedKeys, empty, cancelled, tally);
    empty.seal();
    empty.files().values().forEach(AppendFile::force);
    var extents = new HashMap<>(SegmentFiles.of(empty.files()).extents());
    empty.close();
    source
        .files()
        .forEach((name, file) -> {
          if (isShared(name)) {
            link(file, empty.place(), name);
            extents.put(name, file.extent());
          }
        });
    empty.place().disk().forceFolder(empty.place().folder());
    var entry =
        new Manifest.SegmentEntry(
            empty.number(),
            true,
            source.order().isSorted(),
            source.layout().slots(),
            new SegmentFiles(extents),
            source.vectorCounts(),
            false,
            source.indexCheck());
    return Segment.open(empty.place(), entry, source.layout());
  }

  private static void copyRows(
      PointInTimePayloadReader versions,
      long operation,
      DeletedKeys purgedKeys,
      Segment to,
      BooleanSupplier cancelled,
      UsageCounter tally) {
    var source = versions.segment();
    var rows = new WriteBuffer(4 << 10);
    var payloads = new WriteBuffer(4 << 10);
    for (int row = 0; row < source.rowCount(); row++) {
      source.rows().verify(row);
      var stored = versions.of(row);
      var content =
          source.deleted().isAlive(row, operation)
              ? purgedKeys.readWithout(versions, row, tally)
              : Segment.Content.EMPTY;
      to.rows()
          .put(
              rows,
              source.rows().id(row),
              stored.operation(),
              source.rows().stamp(row),
              to.payloads().file().lengthBytes() + payloads.position(),
              PayloadFile.length(content.payload(), content.fieldTimestamps()),
              content.fieldTimestamps().length > 0,
              source.rows().flags(row));
      PayloadFile.put(payloads, content.payload(), content.fieldTimestamps());
      if (rows.position() + payloads.position() >= BATCH_BYTES || row == source.rowCount() - 1) {
        if (cancelled.getAsBoolean()) {
          throw new CancellationException("the payload rewrite was cancelled");
        }
        tally.payloadsWritten(payloads.position());
        payloads.drainTo(to.payloads().file());
        rows.drainTo(to.rows().file());
      }
    }
  }

  private static boolean isShared(String name) {
    return !name.equals(SegmentFiles.ROWS)
        && !name.equals(SegmentFiles.PAYLOADS)
        && !SegmentFiles.isPayloadIndex(name)
        && !SegmentFiles.isLog(name);
  }

  private static void link(AppendFile file, SegmentIo place, String name) {
    var link = place.file(name);
    place.disk().delete(link);
    ImmutableFileOperations.link(file.path(), link);
    try (var linked = place.disk().open(link)) {
      linked.force(); // the source may not have been flushed since it was sealed
    }
    var checksums = SectorChecksums.fileOf(file.path());
    if (place.disk().exists(checksums)) {
      ImmutableFileOperations.link(checksums, SectorChecksums.fileOf(link));
    }
  }
}
