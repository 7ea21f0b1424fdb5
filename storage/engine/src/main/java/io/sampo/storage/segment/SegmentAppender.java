package io.sampo.storage.segment;

import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.row.PayloadFile;
import io.sampo.storage.segment.row.RowMetadataFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Appends rows to a segment in batches. Rows are buffered in memory until {@link #write} issues one
 * write per file and indexes them. Not thread-safe.
 */
public final class SegmentAppender {
  /** Batch size limit, large enough to amortize the cost of a write call. */
  private static final long BATCH_BYTES = 4L << 20;

  private final Segment segment;
  private final UsageCounter tally;
  private final WriteBuffer rows = new WriteBuffer(4 << 10);
  private final WriteBuffer payloads = new WriteBuffer(4 << 10);
  private final VectorWriteBuffer[] vectors;
  private final long[] flags;
  private final List<Payload> pending = new ArrayList<>();

  /** Creates an appender at a segment's end; {@code tally} records its I/O usage. */
  public SegmentAppender(Segment segment, UsageCounter tally) {
    this.segment = segment;
    this.tally = tally;
    flags = segment.rows().newFlags();
    vectors = new VectorWriteBuffer[segment.layout().slots().size()];
    for (int slot = 0; slot < vectors.length; slot++) {
      vectors[slot] = segment.vectors(slot).newBatch();
    }
  }

  public Segment segment() {
    return segment;
  }

  /** Returns true if the batch is large enough for a {@link #write}. */
  public boolean isFull() {
    var bytes = rows.position() + payloads.position();
    for (var vector : vectors) {
      bytes += vector.bytes();
    }
    return bytes >= BATCH_BYTES;
  }

  public boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Sets the next row's vector in field {@code slot}; it must be preprocessed for storage. */
  public void vector(int slot, VectorValue kept) {
    vectors[slot].put(kept);
    RowMetadataFile.setVector(flags, slot);
  }

  /** Copies a row's vectors from any segment into the current row, except the named ones. */
  public void copyVectors(Segment from, int row, Set<String> but) {
    for (int slot = 0; slot < vectors.length; slot++) {
      var field = segment.layout().slots().get(slot);
      var fromSlot = from.layout().slot(field);
      if (fromSlot >= 0 && from.rows().hasVector(row, fromSlot) && !but.contains(field.name())) {
        from.readVectorsAhead(fromSlot, row, 1);
        copyVector(slot, from.vectors(fromSlot), row);
      }
    }
  }

  /** Sets the next row's vector in field {@code slot} to that of a row of any segment. */
  public void copyVector(int slot, VectorFieldStorage from, int row) {
    tally.vectorsRead(vectors[slot].copy(from, row));
    RowMetadataFile.setVector(flags, slot);
  }

  /**
   * Buffers a row. It gets the vectors that were set since the previous row was added.
   *
   * @param fieldTimestamps the encoded per-field write timestamps; empty if {@code stamp} covers
   *     all fields
   */
  public void add(
      PointId id, long operation, Stamp stamp, Payload payload, byte[] fieldTimestamps) {
    var offset = segment.payloads().file().lengthBytes() + payloads.position();
    PayloadFile.put(payloads, payload, fieldTimestamps);
    segment
        .rows()
        .put(
            rows,
            id,
            operation,
            stamp,
            offset,
            PayloadFile.length(payload, fieldTimestamps),
            fieldTimestamps.length > 0,
            flags);
    pending.add(payload);
    for (var vector : vectors) {
      vector.endRow();
    }
    Arrays.fill(flags, 0);
  }

  /** Writes the batch. Then indexes the rows one by one, and calls {@code added} after each. */
  public void write(IntConsumer added) {
    if (pending.isEmpty()) {
      return;
    }
    for (var vector : vectors) {
      tally.vectorsWritten(vector.write(segment.rowCount()));
    }
    tally.payloadsWritten(payloads.position());
    payloads.drainTo(segment.payloads().file());
    rows.drainTo(segment.rows().file());
    var indexes = segment.indexes();
    var row = segment.rowCount();

    for (var payload : pending) {
      if (!payload.isEmpty()) {
        WritePool.offerTurn();
      }
      indexes.add(row, payload);
      added.accept(row);
      row++;
    }
    segment.rowCount(row);
    pending.clear();
  }
}
