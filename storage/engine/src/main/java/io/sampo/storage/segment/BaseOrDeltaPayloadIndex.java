package io.sampo.storage.segment;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.roaringbitmap.RoaringBitmap;

/**
 * One part of a field's payload index in a segment. There are up to two parts. The first indexes
 * the original payloads, and its entries are rows. The second indexes later payload updates, and
 * its entries are updates. Each row's current value is in exactly one part.
 */
public record BaseOrDeltaPayloadIndex(SegmentView view, SegmentPayloadIndexes indexes, Kind kind) {
  /** Which payloads an index covers. */
  public enum Kind {
    /** Indexes the original payloads, which are all current because no update changed the field. */
    ALL_ROWS,
    /** Indexes the original payloads. Entries of rows that were updated since must be skipped. */
    ORIGINAL_ROWS,
    /** The index covers the log of payload updates, so its entries are log positions, not rows. */
    UPDATES
  }

  /**
   * Returns the indexes of a payload field: the main index and, if the field was updated, the index
   * of the updated values. Either one may not be loaded.
   */
  public static List<BaseOrDeltaPayloadIndex> of(SegmentView view, JsonPath field) {
    if (!view.payloads().mayHaveChanged(field)) {
      return List.of(new BaseOrDeltaPayloadIndex(view, view.indexes(), Kind.ALL_ROWS));
    }
    var updates = view.segment().updates().indexes().covering(view.payloads());
    return List.of(
        new BaseOrDeltaPayloadIndex(view, view.indexes(), Kind.ORIGINAL_ROWS),
        new BaseOrDeltaPayloadIndex(view, updates, Kind.UPDATES));
  }

  /**
   * Returns a field's indexes for a read that cannot run without them. An index that is not loaded
   * is built temporarily and charged to the read's memory reservation.
   */
  public static List<BaseOrDeltaPayloadIndex> forRead(
      SegmentView view, JsonPath field, Deadline deadline, UsageCounter tally) {
    return of(view, field).stream().map(part -> part.loaded(field, deadline, tally)).toList();
  }

  private BaseOrDeltaPayloadIndex loaded(JsonPath field, Deadline deadline, UsageCounter tally) {
    var schema = indexes.failure(field) == null ? null : indexes.schemas().get(field);
    if (schema == null) {
      return this;
    }
    var own = SegmentPayloadIndexes.empty(deadline.memory());
    own.createOrThrow(
        field,
        schema,
        bound(),
        entry -> {
          deadline.check();
          return matches(entry, view::isAlive) ? view.payload(row(entry), tally) : Payload.EMPTY;
        });
    return new BaseOrDeltaPayloadIndex(view, own, kind);
  }

  /**
   * Returns the number of index entries visible to this read. An entry is a row or a payload
   * update.
   */
  public int bound() {
    return kind == Kind.UPDATES ? view.payloads().count() : view.bound();
  }

  /**
   * Returns the row of an index entry, or -1 if this read must ignore the entry because its payload
   * is outdated or was written after the read began.
   */
  public int row(int entry) {
    if (entry >= bound()) {
      return -1;
    }
    int row =
        switch (kind) {
          case ALL_ROWS -> entry;
          case ORIGINAL_ROWS -> view.payloads().updatedRows().contains(entry) ? -1 : entry;
          case UPDATES -> view.payloads().rowOf(entry);
        };
    return row < view.bound() ? row : -1;
  }

  /** Returns true if the index entry is not superseded and its row passes the test. */
  public boolean matches(int entry, IntPredicate rows) {
    int row = row(entry);
    return row >= 0 && rows.test(row);
  }

  /** Counts the live points with a value. It asks for the view's live rows only if necessary. */
  public long pointsWithValue(JsonPath field, Supplier<RoaringBitmap> liveRows) {
    if (kind == Kind.ALL_ROWS) {
      // No scan is needed if every row has a value, or none is deleted.
      long rows = indexes.rowsWithValue(field, view.bound());
      if (rows == view.bound() || view.live() == view.bound()) {
        return Math.min(rows, view.live());
      }
    }
    return indexes.pointsWithValue(field, entriesOf(liveRows.get()));
  }

  /** Maps rows to the index entries that hold their current payload values. */
  public RoaringBitmap entriesOf(RoaringBitmap rows) {
    var versions = view.payloads();
    return switch (kind) {
      case ALL_ROWS -> rows;
      case ORIGINAL_ROWS -> RoaringBitmap.andNot(rows, versions.updatedRows());
      case UPDATES -> {
        var updates = new RoaringBitmap();
        RoaringBitmap.and(rows, versions.updatedRows())
            .forEach((int row) -> updates.add(versions.updateOf(row)));
        yield updates;
      }
    };
  }
}
