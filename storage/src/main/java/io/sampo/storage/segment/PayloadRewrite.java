package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.io.WriteOnceFiles;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.HashMap;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Folds a sealed segment's payload updates into a new segment with the same row numbers. Only rows
 * and payloads are written; vectors, their indexes and the id table are hard links that keep their
 * checksums.
 */
public final class PayloadRewrite {
  private static final long BATCH_BYTES = 4L << 20;

  private PayloadRewrite() {}

  /**
   * Returns the new segment, sealed, and still without deletions and payload indexes.
   *
   * @param operation rows that were deleted up to this operation lose their payloads
   * @param empty a new segment with the source's layout, which the result replaces
   * @throws CancellationException if cancelled, which is checked per batch
   */
  public static Segment run(
      PayloadVersions versions,
      long operation,
      Segment empty,
      BooleanSupplier cancelled,
      UsageCounter tally) {
    var source = versions.segment();
    copyRows(versions, operation, empty, cancelled, tally);
    empty.seal();
    empty.files().values().forEach(AppendFile::force);
    var extents = new HashMap<>(SegmentFiles.of(empty.files()).extents());
    empty.close();
    source
        .files()
        .forEach(
            (name, file) -> {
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
            source.vectorCounts());
    return Segment.open(empty.place(), entry, source.layout()).reserving(empty.memory());
  }

  private static void copyRows(
      PayloadVersions versions,
      long operation,
      Segment to,
      BooleanSupplier cancelled,
      UsageCounter tally) {
    var source = versions.segment();
    var rows = new WriteBuffer(4 << 10);
    var payloads = new WriteBuffer(4 << 10);
    for (int row = 0; row < source.rowCount(); row++) {
      var stored = versions.of(row);
      var content =
          source.deleted().isAlive(row, operation) ? stored.read(tally) : Segment.Content.EMPTY;
      to.rows()
          .put(
              rows,
              source.rows().id(row),
              stored.operation(),
              source.rows().stamp(row),
              to.payloads().file().lengthBytes() + payloads.position(),
              PayloadFile.length(content.payload(), content.cells()),
              content.cells().length > 0,
              source.rows().flags(row));
      PayloadFile.put(payloads, content.payload(), content.cells());
      if (rows.position() + payloads.position() >= BATCH_BYTES || row == source.rowCount() - 1) {
        if (cancelled.getAsBoolean()) {
          throw new CancellationException("the payload rewrite was cancelled");
        }
        tally.payloadsWritten(payloads.position());
        to.payloads().file().append(payloads.content());
        to.rows().file().append(rows.content());
        payloads.clear();
        rows.clear();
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
    WriteOnceFiles.link(file.path(), link);
    try (var linked = place.disk().open(link)) {
      linked.force(); // the source may not have been flushed since it was sealed
    }
  }
}
