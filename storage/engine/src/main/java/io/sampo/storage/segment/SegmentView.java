package io.sampo.storage.segment;

import io.sampo.storage.filter.FilterableSegment;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.shard.Deadline;
import java.util.BitSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/**
 * A point-in-time view of a segment: the rows below {@code bound} that are live as of {@code
 * operation}.
 *
 * @param live the number of visible rows
 * @param former superseded rows that stay visible until their replacements are indexed, or {@code
 *     null}
 * @param expired rows that are hidden because they have expired, or {@code null}
 */
public record SegmentView(
    Segment segment,
    VectorSchema schema,
    VectorIndexPolicy indexing,
    int bound,
    int live,
    long operation,
    @Nullable RoaringBitmap former,
    @Nullable RoaringBitmap expired,
    PointInTimePayloadReader payloads)
    implements FilterableSegment {

  /** Returns true if the row, which must be below {@code bound()}, is visible in this view. */
  public boolean isAlive(int row) {
    return (segment.deleted().isAlive(row, operation) || (former != null && former.contains(row)))
        && (expired == null || !expired.contains(row));
  }

  /** Returns the rows that are not visible, in a time that grows only with their number. */
  public RoaringBitmap hiddenRows() {
    if (live == bound) {
      return new RoaringBitmap();
    }
    var hidden = new BitSet(bound);
    var log = segment.deleted();
    for (int entry = log.written() - 1; entry >= 0; entry--) {
      int row = log.unverifiedRow(entry);
      if (row >= 0 && row < bound && !isAlive(row)) {
        hidden.set(row);
      }
    }
    var rows = BitSetUtil.bitmapOf(hidden);
    if (expired != null) {
      rows.or(expired);
    }
    assert rows.getCardinality() == bound - live;
    return rows;
  }

  /** Returns a read-only bitmap of the visible rows that have expired. */
  public RoaringBitmap findExpired(ExpiryCutoff cutoff, ExpiredRows.Use use, Deadline deadline) {
    return segment.expired(use).in(this, cutoff, deadline);
  }

  /** Returns a lower bound of the earliest datetime in the cutoff's field. */
  public long earliestDatetime(ExpiryCutoff cutoff, Deadline deadline) {
    return segment.expired(ExpiredRows.Use.DELETION).earliest(this, cutoff, deadline);
  }

  /** Returns this view with its expired rows hidden, as if they had been deleted. */
  public SegmentView withoutExpired(ExpiryCutoff cutoff, Deadline deadline) {
    var rows = findExpired(cutoff, ExpiredRows.Use.READS, deadline);
    int left = live - rows.getCardinality();
    return rows.isEmpty()
        ? this
        : new SegmentView(
            segment, schema, indexing, bound, left, operation, former, rows, payloads);
  }

  /** Returns the row of this point id that is visible in this view, or -1. */
  public int find(PointId id) {
    var row = segment.find(id, bound);
    return row >= 0 && isAlive(row) ? row : -1;
  }

  /** Returns the id of a row that goes into a response. */
  public PointId returnedId(int row) {
    segment.rows().verifyReturned(row);
    return id(row);
  }

  /** Returns the id of a row on which a write or a repair depends, and verifies the row anew. */
  public PointId verifiedId(int row) {
    segment.rows().verify(row);
    return id(row);
  }

  public Payload payload(int row, UsageCounter tally) {
    segment.readPayloadsAhead(row);
    return payloads.of(row).read(tally).payload();
  }

  /** Returns the number of the last operation that changed the point in this row. */
  public long version(int row) {
    return payloads.of(row).operation();
  }

  /** Returns the field's index among the segment's vector fields, or -1 if it is absent. */
  public int slot(VectorField field) {
    return segment.layout().slot(field);
  }

  /**
   * Returns true if an {@code indexed_only} search skips this segment: it has no graph and too many
   * matching rows to scan.
   */
  public boolean isLeftOut(VectorField field, int slot, long matching) {
    return segment.vectors(slot) instanceof GraphIndexedFieldStorage vectors
        && vectors.graph() == null
        && matching * vectors.averageBytes() > indexing.smallScanBytes(field);
  }

  @Override
  public int rows() {
    return bound;
  }

  @Override
  public PointId id(int row) {
    return segment.rows().id(row);
  }

  @Override
  public boolean hasVector(int row, String name) {
    var field = schema.find(name);
    if (field == null) {
      return false;
    }
    var slot = slot(field);
    return slot >= 0 && segment.rows().hasVector(row, slot);
  }

  @Override
  public SegmentPayloadIndexes indexes() {
    return segment.indexes();
  }

  @Override
  public RoaringBitmap rowsOf(Set<PointId> ids) {
    var rows = new RoaringBitmap();
    for (var id : ids) {
      for (var row = segment.ids().newest(id); row >= 0; row = segment.ids().older(row)) {
        rows.add(row);
      }
    }
    return rows;
  }

  @Override
  public @Nullable RoaringBitmap rowsIn(Condition.HashIn ranges) {
    return segment.ranges().in(ranges, bound);
  }

  @Override
  public RoaringBitmap withUpdates(Condition condition, RoaringBitmap indexed, Deadline deadline) {
    return payloads.count() == 0
        ? indexed
        : PayloadUpdatesAsSegmentAdapter.correct(this, condition, indexed, deadline);
  }
}
